package io.incumbent.election.session;

import io.incumbent.election.EndReason;
import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.election.TermWork;
import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Command;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.restart.RuntimeDirectory;
import io.incumbent.election.session.SessionMachine.Held;
import io.incumbent.election.store.SerialExecutor;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Connects the {@link SessionMachine} to the election. It feeds the machine events, one at a time and together with
 * the latest role, and passes its commands to the {@link SessionExecutor}. An event is normally processed on the thread
 * that reports it.
 */
public final class Sessions implements TermWork, TransitionListener {

    private static final Log LOG = Log.of(Sessions.class);

    /**
     * @param period the configured leadership validity period
     * @param schema the database schema that contains the SQL function {@code incumbent_fence}, once it is known
     */
    public record Settings(String group, Duration period, Duration stopTimeout, Supplier<Optional<String>> schema) {}

    /** The instance's end of a client's connection. Neither method may block. */
    public interface Connection {

        /** Sends a line, and returns false if the connection cannot take it. */
        boolean send(String line);

        void close();
    }

    private final SessionMachine machine;
    private final Ticker ticker;
    private final Threads threads;
    private final CurrentRole currentRole;
    private final Eligibility eligibility;
    private final SerialExecutor serial = new SerialExecutor();
    private final AtomicLong lastId = new AtomicLong();
    private volatile Optional<StartConfirmation> startConfirmation = Optional.empty();

    /** Completes when the process must exit without waiting for the application. */
    private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();

    // Only tasks of the serial executor use the following fields, except that other threads read the state.
    private final SessionExecutor sessionExecutor;
    private final List<Runnable> awaitingStop = new ArrayList<>();
    private CompletableFuture<Boolean> workOverdue = new CompletableFuture<>();
    private volatile SessionState state = SessionState.INITIAL;
    private Optional<Deadline> timer = Optional.empty();

    /** @param endTerm starts ending a term without waiting for a standby, and does not block */
    public Sessions(
            Settings settings,
            Ticker ticker,
            Threads threads,
            CurrentRole currentRole,
            Eligibility eligibility,
            RuntimeDirectory directory,
            BiConsumer<Term, EndReason> endTerm) {
        this.machine = new SessionMachine(settings.group(), settings.period(), settings.stopTimeout());
        this.ticker = ticker;
        this.threads = threads;
        this.currentRole = currentRole;
        this.eligibility = eligibility;
        this.sessionExecutor =
                new SessionExecutor(settings.schema(), threads, eligibility, directory, endTerm, this::drop);
        eligibility.work().reportState(WorkState.STOPPED, Term.NONE);
        eligibility.reportQuietly(Eligibility.Source.SESSION, Optional.of(new Ineligibility.Detached()));
    }

    /** Registers a new connection, and returns the number that identifies it. */
    public long open(Connection connection) {
        long id = lastId.incrementAndGet();
        serial.execute(() -> sessionExecutor.open(id, connection));
        return id;
    }

    public void onLine(long id, String line) {
        serial.execute(() -> {
            var task = TaskReport.parse(line);
            if (task.isPresent() && state.sessions().containsKey(id)) {
                sessionExecutor.onTaskReport(id, task.get(), state.grant());
            } else if (sessionExecutor.isOpen(id)) {
                process(new SessionEvent.Received(id, Request.parse(line)));
            }
        });
    }

    /** Reports that the client has closed the connection, or that its process has died. */
    public void onClosedByClient(long id) {
        close(id, new SessionEvent.ClosedByClient(id));
    }

    /** Closes a connection. The client may not have stopped, so its session counts as working until its deadline. */
    public void drop(long id) {
        close(id, new SessionEvent.Dropped(id));
    }

    private void close(long id, SessionEvent cause) {
        serial.execute(() -> {
            sessionExecutor.close(id);
            process(cause);
        });
    }

    /** Asks the session to stop, and waits until it has, is overdue, or has reached its last deadline. */
    @Override
    public Optional<CompletionStage<?>> drain(StopLimit limit) throws InterruptedException {
        var stopped = new CompletableFuture<Boolean>();
        var overdue = new CompletableFuture<Boolean>();
        serial.execute(() -> {
            awaitingStop.add(() -> stopped.complete(true));
            workOverdue = overdue;
            process(new SessionEvent.DrainRequested(limit));
        });
        var over = CompletableFuture.anyOf(stopped, abandoned);
        var _ = threads.await(CompletableFuture.anyOf(over, overdue), Deadline.MAX_DELAY);
        if (over.isDone()) {
            return Optional.empty();
        }
        LOG.warn("the application has not stopped within incumbent.application.stop-timeout, so the handover waits for"
                + " it. If its work is stuck, kill the application, or run 'incumbent step-down --force'.");
        return Optional.of(over);
    }

    /** Requires each session to confirm that its work has started. Until then, the work is reported as starting. */
    public void confirmStarts() {
        startConfirmation = Optional.of(new StartConfirmation());
    }

    /** Returns whether this instance holds a term under which no session can work anymore. */
    public boolean isOver() {
        return state.grant() instanceof Grant.Spent spent
                && held(currentRole.get()).map(Held::term).equals(Optional.of(spent.term()));
    }

    @Override
    public void resume() {
        serial.execute(() -> process(new SessionEvent.Resumed()));
    }

    /** Ends every drain immediately. If the session is still working, the lease and the term are left to expire. */
    public void stopWaiting() {
        abandoned.complete(false);
    }

    /**
     * Wraps the executor of the election's commands, so that the term and the lease are not released while a session
     * may be working. A handover drains the session first, but a leader that learns from a store that it has lost its
     * term steps down without draining.
     *
     * <p>The election publishes that it is no longer the leader before it issues a release, so no session can start
     * work afterward. A delayed release cannot end a later term, because it covers only its own bid and earlier ones.
     */
    public Consumer<Command> delayingReleases(Consumer<Command> executor) {
        return command -> {
            if (command instanceof Command.ReleaseTerm || command instanceof Command.ReleaseLease) {
                serial.execute(() -> releaseWhenIdle(() -> executor.accept(command)));
            } else {
                executor.accept(command);
            }
        };
    }

    private void releaseWhenIdle(Runnable release) {
        if (!state.isActive()) {
            release.run();
            return;
        }
        awaitingStop.add(() -> {
            // A stopped instance must not use the stores, because their clients may already be closed.
            if (!(currentRole.get() instanceof Role.Stopped)) {
                release.run();
            }
        });
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (!held(before).equals(held(step.role()))) {
            serial.execute(() -> process(new SessionEvent.Tick()));
        }
    }

    private static Optional<Held> held(Role role) {
        return role instanceof Role.Leader leader
                ? Optional.of(new Held(leader.record().term(), leader.trustedUntil()))
                : Optional.empty();
    }

    private void process(SessionEvent event) {
        var held = held(currentRole.get());
        var step = machine.step(state, event, held, ticker.nanos());
        state = step.state();
        machine.wakeAt(state, held).ifPresent(this::setTimer);
        step.commands().forEach(sessionExecutor::execute);
        startConfirmation
                .flatMap(confirmation -> confirmation.onStep(event, state, ticker.nanos()))
                .ifPresent(sessionExecutor::execute);
        reportWork();
        if (state.work() == WorkState.OVERDUE) {
            workOverdue.complete(true);
        }
        if (!state.isActive()) {
            var waiting = List.copyOf(awaitingStop);
            awaitingStop.clear();
            waiting.forEach(Runnable::run);
        }
    }

    private void reportWork() {
        var work = state.work();
        if (work == WorkState.RUNNING && startConfirmation.isPresent()) {
            var runningFrom = startConfirmation.get().effectiveAt();
            if (runningFrom.isEmpty() || !runningFrom.get().hasPassed(ticker.nanos())) {
                work = WorkState.STARTING;
                runningFrom.ifPresent(this::setTimer); // The tick will report the work as running.
            }
        }
        eligibility.work().reportState(work, state.grant() instanceof Grant.Active active ? active.term() : Term.NONE);
    }

    /** Schedules a tick, unless an earlier one is already scheduled. */
    private void setTimer(Deadline wakeAt) {
        var deadline = timer.map(wakeAt::earlier).orElse(wakeAt);
        if (!timer.equals(Optional.of(deadline))) {
            timer = Optional.of(deadline);
            threads.schedule(deadline.remaining(ticker.nanos()), () -> serial.execute(() -> onTimer(deadline)));
        }
    }

    private void onTimer(Deadline deadline) {
        if (timer.equals(Optional.of(deadline))) {
            timer = Optional.empty();
        }
        process(new SessionEvent.Tick());
    }
}
