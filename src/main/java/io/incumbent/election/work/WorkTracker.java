package io.incumbent.election.work;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.WorkState;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Feeds events to the {@link WorkMachine}, passes its failures to the {@link FailureBackoff}, and logs recoveries. */
public final class WorkTracker implements WorkMonitor {

    private static final Log LOG = Log.of(WorkTracker.class);

    /** The progress of work that is not ready yet. It has no timeout if there is no health check to pass. */
    public record WorkStart(Duration elapsed, Optional<Duration> timeout) {
        public boolean isLate() {
            return timeout.filter(limit -> elapsed.compareTo(limit) > 0).isPresent();
        }
    }

    private final Ticker ticker;
    private final FailureBackoff backoff;
    private final BooleanSupplier shuttingDown;
    private final Runnable onChange;
    private final TaskResults tasks;

    private volatile WorkMachine machine;
    private volatile boolean hasWork;
    private volatile Term overranTerm = Term.NONE;

    /** @param onChange wakes the election loop, and makes the next instance heartbeat due */
    public WorkTracker(Ticker ticker, FailureBackoff backoff, BooleanSupplier shuttingDown, Runnable onChange) {
        this.ticker = ticker;
        this.backoff = backoff;
        this.shuttingDown = shuttingDown;
        this.onChange = onChange;
        this.tasks = new TaskResults(onChange);
        this.machine = WorkMachine.initial(ticker.nanos());
    }

    public TaskResults tasks() {
        return tasks;
    }

    public WorkMachine current() {
        return machine;
    }

    @Override
    public Optional<WorkState> state() {
        return hasWork ? Optional.of(machine.run().state()) : Optional.empty();
    }

    /** Returns how long the work has been starting, or empty if it is not starting. */
    public Optional<WorkStart> start() {
        var current = machine;
        if (current.run().state() != WorkState.STARTING) {
            return Optional.empty();
        }
        var elapsed = current.run().age().plusNanos(ticker.nanos() - current.asOf());
        var timeout = current.health().filter(HealthPolicy::checksProgram).map(HealthPolicy::startTimeout);
        return Optional.of(new WorkStart(elapsed, timeout));
    }

    /** If no work has ever reported its state, the application is assumed to accept requests for the whole term. */
    @Override
    public boolean acceptsRequests(Term term) {
        return !hasWork || machine.acceptsRequests(term);
    }

    @Override
    public boolean hasFailed() {
        var current = machine;
        var verdict = current.run().verdict();
        return verdict != WorkRun.Verdict.CLOSING && (!current.isHealthy() || verdict != WorkRun.Verdict.NONE);
    }

    @Override
    public boolean keepsFailing(Term term) {
        var current = machine;
        return current.hasFailedRepeatedly(term)
                || current.run().state() == WorkState.FAILED
                || start().filter(WorkStart::isLate).isPresent();
    }

    @Override
    public boolean acceptsDeliveries() {
        return machine.acceptsDeliveries();
    }

    /** Returns the term of the latest run if that run did not stop in time, and otherwise {@link Term#NONE}. */
    public Term overranTerm() {
        return overranTerm;
    }

    @Override
    public void reportState(WorkState state, Term term) {
        hasWork = true;
        if (state.isActive()) {
            overranTerm = Term.NONE;
        }
        apply(new WorkEvent.Reported(state, term));
    }

    @Override
    public void reportFailure(WorkFailure failure, boolean restarts) {
        apply(new WorkEvent.Failed(failure, restarts));
    }

    @Override
    public void requestHandover() {
        apply(new WorkEvent.HandoverRequested());
        onChange.run();
    }

    @Override
    public boolean awaitsHandover() {
        return machine.awaitsHandover();
    }

    @Override
    public Optional<Term> unhealthyTerm() {
        var run = machine.run();
        return run.isUnhealthy() ? Optional.of(run.term()) : Optional.empty();
    }

    @Override
    public boolean needsRestart() {
        return machine.needsRestart();
    }

    @Override
    public long failureCount() {
        return machine.failureCount();
    }

    @Override
    public void reportOverrun(Term term) {
        overranTerm = term;
    }

    @Override
    public CompletionStage<RecentFailures> failures() {
        return backoff.failuresOnceLoaded();
    }

    public void apply(WorkEvent event) {
        var _ = applyAndGet(event);
    }

    /** Applies the event and returns the resulting state. {@link #current} may already reflect later events. */
    public WorkMachine applyAndGet(WorkEvent event) {
        WorkMachine before;
        WorkMachine.Step step;
        synchronized (this) {
            before = machine;
            var context = new WorkMachine.Context(ticker.nanos(), hasRecentFailures(), shuttingDown.getAsBoolean());
            step = before.step(event, context);
            step.failure().ifPresent(backoff::add);
            machine = step.next();
        }
        var after = step.next();
        boolean becameStable = after.isStable() && !before.isStable();
        boolean recovered = after.hasRecovered() && !before.hasRecovered() && hasRecentFailures();
        if (step.failure().isPresent() || after.run().state() != before.run().state() || becameStable || recovered) {
            onChange.run();
        }
        if (recovered) {
            // This is a warning because "incumbent run" logs only warnings and errors by default.
            LOG.warn("the work has recovered, and has run for " + DurationText.of(after.recoveryTime())
                    + " without failing");
        }
        return after;
    }

    private boolean hasRecentFailures() {
        return backoff.failures().count() > 0;
    }
}
