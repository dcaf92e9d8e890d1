package io.incumbent.election.loop;

import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.protocol.Command;
import io.incumbent.election.protocol.Election;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Performs the iterations of the {@link ElectionLoop}. Each iteration passes an event to the {@link Election},
 * publishes the resulting role, and only then starts the resulting commands. This order guarantees that the instance
 * has stopped acting as the leader before anything is released in a store.
 *
 * <p>No method blocks. Except for {@link #joined}, all methods must be called on the election thread.
 */
public final class ElectionDriver {

    private static final Duration MAX_WAIT = Duration.ofSeconds(1);
    private static final Duration STARTUP_POLL_INTERVAL = Duration.ofMillis(20);

    private final Election election;
    private final CurrentRole currentRole;
    private final Ticker ticker;
    private final ClockJumpWatch clockJumps;
    private final Eligibility eligibility;
    private final Registrar registrar;
    private final Consumer<Command> executor;
    private final List<TransitionListener> listeners;
    private final List<PeriodicTask> tasks;
    private final CompletableFuture<Void> joined = new CompletableFuture<>();

    /** Creates the driver and publishes the initial standby role. Listeners and tasks are called in the given order. */
    public ElectionDriver(
            Election election,
            CurrentRole currentRole,
            Ticker ticker,
            ClockJumpWatch clockJumps,
            Eligibility eligibility,
            Registrar registrar,
            Consumer<Command> executor,
            List<TransitionListener> listeners,
            List<PeriodicTask> tasks) {
        this.election = election;
        this.currentRole = currentRole;
        this.ticker = ticker;
        this.clockJumps = clockJumps;
        this.eligibility = eligibility;
        this.registrar = registrar;
        this.executor = executor;
        this.listeners = listeners;
        this.tasks = tasks;
        currentRole.publish(election.start(registrar.instance(), ticker.nanos()));
    }

    /** Returns a stage that completes on the election thread when this instance has joined the election. */
    public CompletionStage<Void> joined() {
        return joined;
    }

    /** Returns whether a tick is due. A due tick takes precedence over queued events. */
    public boolean isTickDue(long now) {
        return joined.isDone() && Deadline.isDue(currentRole.get().wakeAt(), now);
    }

    /** Returns the time until the next deadline, but at most one second, so that a stuck loop can be detected. */
    public Duration maxWait(long now) {
        if (!joined.isDone()) {
            return STARTUP_POLL_INTERVAL;
        }
        var role = currentRole.get();
        var deadline = Deadline.after(MAX_WAIT, now);
        deadline = role.wakeAt().map(deadline::earlier).orElse(deadline);
        for (var listener : listeners) {
            deadline = listener.wakeAt(role, now).map(deadline::earlier).orElse(deadline);
        }
        if (!(role instanceof Role.Stopped)) {
            for (var task : tasks) {
                deadline = deadline.earlier(task.dueAt());
            }
        }
        return deadline.remaining(now);
    }

    public void handle(Event event) {
        // After a clock jump, as when the machine was suspended, a queued response may report an expired lease or term.
        if (clockJumps.hasJumped()) {
            step(new Event.ClockJumped(), ticker.nanos());
        }
        // The sender of a tick does not know whether this instance may bid, so that is filled in here.
        step(event instanceof Event.Tick ? new Event.Tick(mayBid()) : event, ticker.nanos());
    }

    private boolean mayBid() {
        long now = ticker.nanos();
        return eligibility.current().mayBid() && listeners.stream().allMatch(listener -> listener.allowsBid(now));
    }

    private void step(Event event, long now) {
        // Until this instance has joined, every event except a stop request only triggers another attempt to join.
        if (!joined.isDone() && !(event instanceof Event.StopRequested)) {
            tryJoin(now);
            return;
        }
        var before = currentRole.get();
        var step = election.next(before, event, now);
        currentRole.publish(step.role());
        step.commands().forEach(executor);
        listeners.forEach(listener -> listener.onTransition(before, event, step, now));
        // A stopped instance must not use the stores, because their clients may already be closed.
        if (!(step.role() instanceof Role.Stopped)) {
            for (var task : tasks) {
                if (task.dueAt().hasPassed(now)) {
                    task.run(step.role(), now);
                }
            }
        }
    }

    /** Registers this instance before it joins the election, because registration may change the instance ID. */
    private void tryJoin(long now) {
        if (!(currentRole.get() instanceof Role.Stopped) && registrar.ensureRegistered(now)) {
            currentRole.publish(election.start(registrar.instance(), now));
            listeners.forEach(TransitionListener::onJoined);
            joined.complete(null);
        }
    }
}
