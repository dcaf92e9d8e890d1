package io.incumbent.election.eligibility;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.WorkState;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Tracks the runs of this instance's work, and passes their failures to the {@link FailureBackoff}. */
public final class WorkTracker implements WorkMonitor {

    private static final Log LOG = Log.of(WorkTracker.class);

    /** A term that the leader should hand over, because its work has failed at the given time. */
    public record FailedTerm(Term term, long failedAt) {}

    private final Ticker ticker;
    private final FailureBackoff backoff;
    private final BooleanSupplier shuttingDown;
    private final Runnable onChange;

    private volatile Optional<WorkState> state = Optional.empty();
    private volatile Optional<FailedTerm> failedTerm = Optional.empty();
    private volatile Term overranTerm = Term.NONE;
    private volatile boolean stable;

    /** When the current run becomes stable, or empty if the work is stopped. */
    private Optional<Deadline> stableAt = Optional.empty();

    private Term termOfLatestFailure = Term.NONE;
    private boolean failedInEarlierTerm;
    private int quickFailures;

    /** @param onChange makes the next instance heartbeat due */
    WorkTracker(Ticker ticker, FailureBackoff backoff, BooleanSupplier shuttingDown, Runnable onChange) {
        this.ticker = ticker;
        this.backoff = backoff;
        this.shuttingDown = shuttingDown;
        this.onChange = onChange;
    }

    @Override
    public Optional<WorkState> state() {
        return state;
    }

    /** Returns whether the current run has lasted for {@link WorkFailure#STABLE_RUN_TIME}. */
    public boolean isStable() {
        return stable;
    }

    /** Returns the term to hand over. Once the work has restarted, it keeps the term until it fails again. */
    public Optional<FailedTerm> failedTerm() {
        return failedTerm;
    }

    /** Returns the term of the latest run if that run did not stop in time, and otherwise {@link Term#NONE}. */
    public Term overranTerm() {
        return overranTerm;
    }

    @Override
    public void reportState(WorkState next) {
        if (setState(next)) {
            onChange.run();
        }
    }

    /** Returns whether the state has changed. The first heartbeat publishes the initial state anyway. */
    private synchronized boolean setState(WorkState next) {
        boolean changed = state.orElse(WorkState.STOPPED) != next;
        state = Optional.of(next);
        if (changed && next == WorkState.RUNNING) {
            stableAt = Optional.of(Deadline.after(WorkFailure.STABLE_RUN_TIME, ticker.nanos()));
            failedTerm = Optional.empty();
            overranTerm = Term.NONE;
        } else if (next == WorkState.STOPPED) {
            stableAt = Optional.empty();
            stable = false;
        }
        return changed;
    }

    @Override
    public void reportFailure(WorkFailure failure, boolean restarts) {
        // A process manager that stops this instance may signal the work directly.
        if (!shuttingDown.getAsBoolean()) {
            addFailure(failure, restarts);
            onChange.run();
        }
    }

    private synchronized void addFailure(WorkFailure failure, boolean restarts) {
        long now = ticker.nanos();
        boolean hasFailed = backoff.failures().count() > 0;
        if (!hasFailed || !failure.term().equals(termOfLatestFailure)) {
            failedInEarlierTerm = hasFailed;
            quickFailures = 0;
        }
        boolean quick = stableAt.filter(at -> !at.hasPassed(now)).isPresent();
        termOfLatestFailure = failure.term();
        quickFailures = quick ? quickFailures + 1 : 0;
        backoff.add(failure, quick);
        if (restarts && (failedInEarlierTerm || quickFailures >= WorkFailure.QUICK_FAILURE_LIMIT)) {
            failedTerm = Optional.of(new FailedTerm(failure.term(), now));
        }
    }

    @Override
    public void reportOverrun(Term term) {
        overranTerm = term;
    }

    @Override
    public CompletionStage<RecentFailures> failures() {
        return backoff.failuresOnceLoaded();
    }

    /** Publishes that the current run has become stable, if it has. */
    void refresh() {
        if (markStable()) {
            onChange.run();
            if (backoff.failures().count() > 0) {
                // Under "incumbent run", only warnings and errors are logged by default.
                LOG.warn("the work has recovered, and has run for " + DurationText.of(WorkFailure.STABLE_RUN_TIME)
                        + " without failing");
            }
        }
    }

    private synchronized boolean markStable() {
        boolean wasStable = stable;
        stable = stableAt.filter(at -> at.hasPassed(ticker.nanos())).isPresent();
        return stable && !wasStable;
    }
}
