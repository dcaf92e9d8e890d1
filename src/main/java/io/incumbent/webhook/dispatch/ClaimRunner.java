package io.incumbent.webhook.dispatch;

import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.ClaimSchedule.PlannedClaim;
import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.QueueMaintenance;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs the claims that the {@link ClaimSchedule} has planned, starts their deliveries, and reports each result to the
 * schedule. After a claim, this class also runs {@link QueueMaintenance} if that is due.
 */
record ClaimRunner(
        ClaimStore claims,
        SourceSelection sources,
        SourceRotation rotation,
        Supplier<String> owner,
        ClaimLeases leases,
        ClaimSchedule schedule,
        ClaimsInProgress inProgress,
        QueueMaintenance maintenance,
        OutageLog claimOutages,
        OutageLog maintenanceOutages,
        Ticker ticker,
        Executor threads,
        Runnable onScheduleChanged) {

    /** Starts a claim on another thread. */
    void start(PlannedClaim plan) {
        // The claim also records the completed deliveries of signals that have an ordering key.
        var completed = inProgress.orderedCompletions().takeForClaim();
        threads.execute(() -> claim(plan, completed));
    }

    private void claim(PlannedClaim plan, OrderedCompletions.Batch completed) {
        try {
            var request = plan.request()
                    .excluding(inProgress.signalsWithExpiringClaims())
                    .after(completed.completions());
            var result = plan.isSourceProbe() ? claimAndDeliver(request) : claimFairly(request.withSources(sources));
            claimOutages.recordSuccess();
            switch (result) {
                case ClaimResult.Claimed(var signals, var hasMore, var _) -> {
                    schedule.recordSuccess(plan, signals.size(), ClaimedSignal.countRetries(signals));
                    if (hasMore) {
                        schedule.wake();
                    }
                    boolean underLoad = signals.size() == plan.request().max();
                    startOrScheduleMaintenance(underLoad);
                }
                case ClaimResult.Busy(var retry) -> { // There is no memory for the bodies, which is not a failure.
                    schedule.recordSuccess(plan, /* claimed= */ 0, /* claimedRetries= */ 0);
                    var _ = retry.thenRun(this::claimAgain);
                    startOrScheduleMaintenance(/* underLoad= */ false);
                }
                case ClaimResult.NotLeader _ -> schedule.recordSkipped(plan, ticker.nanos());
            }
        } catch (SQLException | RuntimeException | Error e) {
            // Report every failure to the schedule. Otherwise the claim stays active and blocks further claims.
            claimOutages.recordFailure(e);
            schedule.recordFailure(plan, ticker.nanos());
        } finally {
            completed.end();
            onScheduleChanged.run();
        }
    }

    /** Claims from the sources that {@link SourceRotation} prefers, if any, and fills up the claim from all sources. */
    private ClaimResult claimFairly(ClaimRequest request) throws SQLException {
        var claimed = new ArrayList<ClaimedSignal>();
        var preferred = rotation.nextTurn(ticker.nanos());
        if (preferred.isPresent()) {
            var preferredResult = claimAndDeliver(request.withSources(preferred.get()));
            if (preferredResult instanceof ClaimResult.Claimed(var signals, var _, var _)) {
                rotation.recordTurn(signals, request.max());
                if (signals.size() == request.max()) {
                    return preferredResult;
                }
                claimed.addAll(signals);
            }
        }

        var rest = request.minus(claimed);
        var result = claimAndDeliver(rest);
        if (result instanceof ClaimResult.Claimed(var signals, var hasMore, var requestedAt)) {
            rotation.recordClaim(signals, rest.max());
            claimed.addAll(signals);
            return new ClaimResult.Claimed(claimed, hasMore, requestedAt);
        }
        return result;
    }

    private ClaimResult claimAndDeliver(ClaimRequest request) throws SQLException {
        var result = claims.claim(owner.get(), request, leases);
        if (result instanceof ClaimResult.Claimed(var signals, var _, var requestedAt)) {
            signals.forEach(signal -> inProgress.startDelivery(signal, Deadline.after(leases.of(signal), requestedAt)));
        }
        return result;
    }

    private void claimAgain() {
        schedule.wake();
        onScheduleChanged.run();
    }

    /**
     * Runs queue maintenance if it is due. Otherwise, if the queue is not under load, schedules a claim for the time at
     * which maintenance becomes due.
     */
    private void startOrScheduleMaintenance(boolean underLoad) {
        var delay = maintenance.tryReserveRun(underLoad);
        if (delay.isZero()) {
            threads.execute(this::runMaintenance);
        } else if (!underLoad) {
            schedule.wakeAfter(delay, ticker.nanos());
        }
    }

    private void runMaintenance() {
        try {
            var result = maintenance.run();
            if (result.unblocked() > 0) {
                schedule.wake();
            }
            result.nextDue().ifPresent(due -> schedule.wakeAfter(due, ticker.nanos()));
            maintenanceOutages.recordSuccess();
        } catch (SQLException | RuntimeException | Error e) {
            maintenanceOutages.recordFailure(e);
        } finally {
            onScheduleChanged.run();
        }
    }
}
