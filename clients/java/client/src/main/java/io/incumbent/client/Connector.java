package io.incumbent.client;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The private thread that owns the connection. It reconnects, and never closes a connection while work may run.
 *
 * <p>Closing the session and starting the work are both part of the failover time, and usually run only once per
 * process. They avoid lambdas and string concatenation, which can take milliseconds to link on first use.
 */
final class Connector implements Conversation.Owner {

    private static final Duration RECONNECT_DELAY = Duration.ofMillis(100);

    /** Follows a failure that could not be reported. It lets another replica take over, and limits the restart rate. */
    private static final Duration FAILED_START_DELAY = Duration.ofSeconds(1);

    private enum Status {
        CONNECTING,
        ATTACHED,
        OUTAGE
    }

    private final Path socket;
    private final Work.Callbacks callbacks;
    private final Runnable onWorkChange = this::wakeUp;
    private final Thread thread = new Thread(this::run, "incumbent-session");

    /** Ensures that no work starts after the session has begun to close. */
    private final Object startLock = new Object();

    private volatile boolean closing;
    private volatile Optional<Work> work = Optional.empty();
    private volatile Optional<LineChannel> channel = Optional.empty();
    private Status status = Status.CONNECTING;

    Connector(Path socket, Work.Callbacks callbacks) {
        this.socket = socket;
        this.callbacks = callbacks;
    }

    void startThread() {
        thread.setDaemon(true);
        thread.start();
    }

    Optional<Term> currentTerm() {
        return work.flatMap(Work::activeTerm);
    }

    void beginClose() {
        synchronized (startLock) {
            closing = true;
        }
        if (work.isPresent() && JvmShutdown.isSelfInitiated()) {
            work.get().term().signalFailure();
        }
        signalStop();
        wakeUp();
    }

    /**
     * Waits until the connection is closed or the work is overdue. Without that limit, a callback that calls
     * {@link System#exit} would deadlock with a shutdown hook that closes the session.
     */
    void awaitClose() {
        var last = work; // No work starts once the session is closing.
        if (last.isPresent() && last.get().isCallbackThread()) {
            return;
        }
        boolean interrupted = false;
        while (thread.isAlive() && (last.isEmpty() || !last.get().isOverdue())) {
            try {
                thread.join(Moment.waitMillis(RECONNECT_DELAY));
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isClosing() {
        return closing;
    }

    @Override
    public Optional<Work> start(Term term) {
        synchronized (startLock) {
            if (closing) {
                return Optional.empty();
            }
            var next = new Work(term, callbacks, onWorkChange);
            work = Optional.of(next);
            next.start();
            return work;
        }
    }

    @Override
    public void onAttached(String group) {
        if (status != Status.ATTACHED) {
            status = Status.ATTACHED;
            Log.log(Level.INFO, "Attached to Incumbent at " + socket + " in group " + group);
        }
    }

    private void run() {
        BooleanSupplier isClosing = this::isClosing;
        warmUp();
        while (!closing) {
            var delay = RECONNECT_DELAY;
            try (var opened = new LineChannel()) {
                channel = Optional.of(opened);
                opened.connect(socket);
                if (converse(new Conversation(opened, this))) {
                    delay = FAILED_START_DELAY;
                }
            } catch (IOException | RuntimeException | Error e) {
                logOutage(e);
            }
            pause(delay, isClosing);
        }
    }

    /** Loads and links the code that starts and stops the work. This work is never started. */
    private void warmUp() {
        var expired = new Term(0, "", Duration.ZERO, Moment.now(), Duration.ZERO, Moment.CLOCK);
        new Work(expired, callbacks, onWorkChange).term().awaitStop();
        JvmShutdown.isSelfInitiated();
    }

    /** Returns, or throws, only after the work has ended. The result is whether a failure is unreported. */
    private boolean converse(Conversation conversation) {
        try {
            conversation.run();
        } catch (IOException | RuntimeException | Error e) {
            signalStop();
            logOutage(e);
        } finally {
            while (!hasWorkEnded()) {
                pause(RECONNECT_DELAY, this::hasWorkEnded);
                conversation.logOverrun();
            }
        }
        conversation.sendLastRequest();
        return conversation.hasUnreportedFailure();
    }

    private boolean hasWorkEnded() {
        return work.isEmpty() || work.get().hasEnded();
    }

    private void signalStop() {
        if (work.isPresent()) {
            work.get().term().signalStop();
        }
    }

    private void wakeUp() {
        if (channel.isPresent()) {
            channel.get().wakeUp();
        }
        LockSupport.unpark(thread);
    }

    private static void pause(Duration duration, BooleanSupplier isDone) {
        long end = System.nanoTime() + duration.toNanos();
        while (!isDone.getAsBoolean() && end - System.nanoTime() > 0) {
            Thread.interrupted(); // Otherwise, parking would return immediately.
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    private void logOutage(Throwable cause) {
        if (status != Status.OUTAGE) {
            status = Status.OUTAGE;
            Log.log(
                    Level.WARNING,
                    "No session with Incumbent at " + socket + " (" + cause + "). This process stays inactive and"
                            + " keeps retrying. Check that the instance is running, that its"
                            + " incumbent.application.socket is this path, and that this user can write to it.");
        }
    }
}
