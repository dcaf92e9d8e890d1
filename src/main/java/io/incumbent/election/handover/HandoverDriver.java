package io.incumbent.election.handover;

import io.incumbent.election.TermWork;
import io.incumbent.election.handover.HandoverCommand.Reply;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.SerialExecutor;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Owns the state of the {@link HandoverMachine}. Feeds it requests, events, role changes and timer ticks, one at a
 * time, and passes the resulting commands to the {@link HandoverExecutor}. Any thread can call it. An event is normally
 * processed on the thread that reports it, so no thread switch delays the handover.
 */
final class HandoverDriver {

    private final InstanceIdentity identity;
    private final Timing timing;
    private final Ticker ticker;
    private final Threads threads;
    private final CurrentRole currentRole;
    private final SerialExecutor serial = new SerialExecutor();

    // Only tasks of the serial executor use the following fields, except that other threads read the state.
    private final HandoverExecutor executor;
    private volatile HandoverState state;
    private Optional<Deadline> nextTick = Optional.empty();
    private Duration readinessTimeout = Duration.ZERO;

    HandoverDriver(
            InstanceIdentity identity,
            Timing timing,
            Ticker ticker,
            Threads threads,
            CurrentRole currentRole,
            HandoverExecutor executor) {
        this.identity = identity;
        this.timing = timing;
        this.ticker = ticker;
        this.threads = threads;
        this.currentRole = currentRole;
        this.executor = executor;
        this.state = HandoverState.initial(currentRole.get());
    }

    void initialize(TermWork work, Duration readinessTimeout) {
        serial.execute(() -> {
            executor.setWork(work);
            this.readinessTimeout = readinessTimeout;
        });
    }

    HandoverState state() {
        return state;
    }

    /** Processes a new role on another thread, because the election thread may be releasing or claiming a term. */
    void onRoleChanged() {
        if (state.dependsOnRole()) {
            threads.schedule(Duration.ZERO, () -> handle(new HandoverEvent.Tick()));
        }
    }

    Reply submitAndWait(LongFunction<HandoverEvent> request) throws InterruptedException {
        var reply = new CompletableFuture<Reply>();
        submit(request, reply::complete);
        // The state machine limits each of its waits and replies to every request.
        return threads.await(reply, Deadline.MAX_DELAY).orElseThrow();
    }

    /** Processes the event that {@code request} creates from a new request ID. The callback must not block. */
    void submit(LongFunction<HandoverEvent> request, Consumer<Reply> callback) {
        serial.execute(() -> process(request.apply(executor.expectReply(callback))));
    }

    void handle(HandoverEvent event) {
        serial.execute(() -> process(event));
    }

    /**
     * Applies an event to the latest role. The role is checked again afterward, because {@link #onRoleChanged} may have
     * seen the previous state and ignored a change that matters to the new one.
     */
    private void process(HandoverEvent event) {
        applyRoleChanges();
        apply(event);
        applyRoleChanges();
        serial.execute(this::setTimer); // Runs after the commands that apply() has queued.
    }

    @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
    private void applyRoleChanges() {
        for (var role = currentRole.get(); role != state.role(); role = currentRole.get()) {
            apply(new HandoverEvent.RoleChanged(role));
        }
    }

    private void apply(HandoverEvent event) {
        // The instance ID can change until the instance has registered.
        var machine = new HandoverMachine(identity.instance(), timing, readinessTimeout);
        var step = machine.step(state, event, ticker.nanos());
        state = step.state();
        // Each command is a separate task, so that a failure does not skip the others.
        step.commands().forEach(command -> serial.execute(() -> executor.execute(command)));
    }

    /** Schedules a tick for the deadline of the current phase, unless an earlier tick is already scheduled. */
    private void setTimer() {
        state.phase().wakeAt().ifPresent(wakeAt -> {
            if (nextTick.isEmpty() || nextTick.get().isAfter(wakeAt)) {
                threads.schedule(wakeAt.remaining(ticker.nanos()), () -> serial.execute(() -> onTimer(wakeAt)));
                nextTick = Optional.of(wakeAt);
            }
        });
    }

    private void onTimer(Deadline deadline) {
        // A timer is never canceled, so this one may have been superseded. An extra tick is harmless.
        if (nextTick.equals(Optional.of(deadline))) {
            nextTick = Optional.empty();
        }
        process(new HandoverEvent.Tick());
    }
}
