package io.incumbent.election.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated process whose client follows {@code docs/reference/session-protocol.md}, on the machine of its instance.
 */
final class SimulatedApplication {

    private static final String IDLE = "IDLE strict";

    private static final long RECONNECT_DELAY = Duration.ofMillis(100).toNanos();

    private final SessionSimulator sessions;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final double clockRate;
    private final Queue<Runnable> pending = new ArrayDeque<>();
    private SimulatedInstance instance;
    private @Nullable SimulatedSocket socket;
    private @Nullable Work work;
    private long period;
    private long sentAt;
    private long requests;
    private boolean awaitingResponse;
    private boolean woken;
    private boolean failed;
    private boolean paused;
    private boolean frozen;
    private boolean hung;
    private boolean interruptible;
    private boolean terminating;
    private boolean closing;
    private boolean failing;
    private String idleRequest = IDLE;
    private boolean dead;

    /** The deadline is in real time. */
    private static final class Work {
        private final long term;
        private final Execution execution;
        private long deadline;
        private boolean stopping;
        private boolean announcedClosing;

        Work(Execution execution) {
            this.term = execution.term();
            this.execution = execution;
        }
    }

    SimulatedApplication(SessionSimulator sessions, Simulation simulation, SimulatedInstance instance) {
        this.sessions = sessions;
        this.simulation = simulation;
        this.random = simulation.random();
        this.instance = instance;
        this.clockRate = instance.copyMachineClock().rate();
        after(0, this::connect);
    }

    /** Returns whether the work is within its deadline and has not ended. This applies during a pause too. */
    boolean isActive() {
        return work != null && !dead && now() < work.deadline;
    }

    boolean isAwaitingResponse() {
        return awaitingResponse;
    }

    /** Makes the work ignore requests to stop, while the client keeps responding. */
    void hang() {
        hung = true;
    }

    /** Makes the work stop only when it is interrupted. */
    void awaitInterrupt() {
        hung = true;
        interruptible = true;
    }

    /** Begins to drain requests, which a server does before it stops the work. */
    void announceShutdown() {
        terminating = true;
        sendNext();
    }

    /** Begins a graceful shutdown. The process exits when its work has stopped. */
    void shutDown() {
        closing = true;
        stop();
        sendNext();
    }

    /** Makes the work fail, and hang in its cleanup. */
    void failAndHang() {
        failing = true;
        hang();
        stop();
        sendNext();
    }

    SimulatedInstance instance() {
        return instance;
    }

    /** Makes the next connection go to the process that has replaced the instance. */
    void moveTo(SimulatedInstance replacement) {
        instance = replacement;
    }

    boolean isDead() {
        return dead;
    }

    void kill() {
        dead = true;
        endWork();
        if (socket != null) {
            socket.closeByClient();
        }
    }

    void pause() {
        paused = true;
    }

    void resume() {
        if (frozen) {
            return;
        }
        paused = false;
        while (!pending.isEmpty()) {
            deliver(pending.remove());
        }
    }

    /** Sends an invalid request, after which the instance closes the connection. */
    void sendGarbage() {
        if (socket != null) {
            socket.sendToInstance("?");
        }
    }

    /** Makes the client see an error on a connection that the instance still considers open. */
    void injectError() {
        if (socket != null) {
            deliver(this::onError);
        }
    }

    void onInstanceCrash(SimulatedInstance crashed) {
        if (socket != null && socket.leadsTo(crashed)) {
            socket.close();
        }
    }

    void deliver(Runnable action) {
        if (paused) {
            pending.add(action);
        } else if (!dead) {
            action.run();
        }
    }

    private void connect() {
        if (instance.crashed()) {
            after(RECONNECT_DELAY, this::connect);
            return;
        }
        failed = false;
        idleRequest = IDLE;
        period = realNanos(instance.timing().trust().toMillis());
        socket = new SimulatedSocket(simulation, random, instance, this);
        send("ATTACH 1");
    }

    private void send(String line) {
        if (socket == null) {
            return;
        }
        long request = ++requests;
        sentAt = now();
        awaitingResponse = true;
        woken = false;
        socket.sendToInstance(line);
        after(period / 8, () -> {
            if (request == requests) {
                sendNext();
            }
        });
        after(period, () -> {
            if (request == requests && awaitingResponse) {
                onError();
            }
        });
    }

    private void sendNext() {
        woken = true;
        boolean silent = closing
                && work != null
                && work.announcedClosing
                && simulation.parameters().bug() == PlantedBug.CLOSING_CLIENT_STOPS_RENEWING;
        if (!awaitingResponse && !failed && !silent) {
            stopIfDue();
            send(work == null ? idleRequest : describe(work));
            idleRequest = IDLE;
        }
    }

    private String describe(Work current) {
        current.announcedClosing = closing;
        if (failing) {
            return "FAILING " + current.term;
        }
        if (closing || (terminating && current.stopping)) {
            return "CLOSING " + current.term;
        }
        return (current.stopping ? "STOPPING " : "WORKING ") + current.term + (terminating ? " closing" : "");
    }

    void onLine(SimulatedSocket from, String line) {
        if (from != socket || failed) {
            return;
        }
        simulation.log(toString(), () -> "reads " + line);
        var fields = line.split(" ", -1);
        switch (fields[0]) {
            case "WAKE", "ATTACHED" -> woken = true;
            case "WAIT" -> {}
            case "RUN", "STOP" -> onGrant(from, fields);
            default -> onError();
        }
        awaitingResponse &= fields[0].equals("WAKE");
        if (woken) {
            sendNext();
        }
    }

    private void onGrant(SimulatedSocket from, String[] fields) {
        long start = simulation.parameters().bug() == PlantedBug.CLIENT_COUNTS_FROM_THE_RESPONSE ? now() : sentAt;
        long deadline = start + realNanos(Long.parseLong(fields[2]));
        stopIfDue();
        if (from.latestRequest().equals(IDLE) && deadline - now() > period / 4) {
            work = new Work(simulation.hosts().start(from.instance(), Long.parseLong(fields[1]), this::onWorkFailed));
            sessions.onStart(from, work.term);
        }
        if (work != null) {
            work.deadline = deadline;
            after(deadline - period / 4 - now(), this::stopIfDue);
            if (fields[0].equals("STOP")) {
                stop();
            }
            if (interruptible && fields[fields.length - 1].equals("interrupt")) {
                interruptible = false;
                after(0, this::finishStep);
            }
        }
    }

    void onClosed(SimulatedSocket from) {
        if (from == socket) {
            onError();
        }
    }

    private void onError() {
        failed = true;
        stop();
        if (work == null || simulation.parameters().bug() == PlantedBug.CLIENT_CLOSES_ON_AN_ERROR) {
            close();
        }
    }

    private void close() {
        if (socket != null) {
            socket.closeByClient();
            socket = null;
            requests++;
            reconnectWhenIdle();
        }
    }

    private void reconnectWhenIdle() {
        after(RECONNECT_DELAY, work == null ? this::connect : this::reconnectWhenIdle);
    }

    private void stopIfDue() {
        if (work != null && work.deadline - now() <= period / 4) {
            stop();
        }
    }

    /** Until the faults have ended, stopping can take longer than the stop timeout and the last deadline together. */
    private void stop() {
        if (work == null || work.stopping) {
            return;
        }
        work.stopping = true;
        work.execution.stop();
        if (hung) {
            return;
        }
        long limit = simulation.healed() || random.nextBoolean() ? period / 20 : 3 * period;
        after(random.nextLong(limit), this::finishStep);
    }

    /** Ends the work, which has failed or was told to stop. */
    void finishStep() {
        simulation.log(toString(), "has stopped");
        endWork();
        hung = false;
        failing = false;
        if (closing || simulation.workload() == Workload.CRASHING_SESSION) {
            exit();
        } else if (failed) {
            close();
        } else {
            sendNext();
        }
    }

    private void endWork() {
        if (work != null) {
            work.execution.end();
            work = null;
        }
    }

    private void onWorkFailed() {
        switch (simulation.workload()) {
            case FREEZING_SESSION -> freeze();
            case REPORTING_SESSION -> deliver(this::reportFailure);
            default -> exit();
        }
    }

    /** Unlike a pause, this always outlasts the deadline. */
    private void freeze() {
        frozen = true;
        pause();
        simulation.scheduler().after(period + simulation.hosts().drawRestartDelay(), () -> {
            frozen = false;
            resume();
        });
    }

    private void reportFailure() {
        if (work != null && !work.stopping) {
            idleRequest = "FAILED " + work.term;
            finishStep();
        }
    }

    private void exit() {
        kill();
        simulation.scheduler().after(simulation.hosts().drawRestartDelay(), () -> sessions.start(instance));
    }

    private void after(long delay, Runnable action) {
        simulation.scheduler().after(delay, () -> deliver(action));
    }

    private long realNanos(long millis) {
        return (long) (millis * 1_000_000 / clockRate);
    }

    private long now() {
        return simulation.scheduler().now();
    }

    @Override
    public String toString() {
        return "application " + sessions.numberOf(this) + " of " + instance;
    }
}
