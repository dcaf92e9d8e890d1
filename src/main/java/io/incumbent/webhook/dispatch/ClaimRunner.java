package io.incumbent.webhook.dispatch;

import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.ClaimSchedule.PlannedClaim;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs the claims that the {@link ClaimSchedule} has planned, starts their deliveries, and reports back to it. */
final class ClaimRunner {

    private final ClaimStore claims;
    private final SourceSelection sources;
    private final SourceRotation rotation;
    private final Supplier<String> owner;
    private final Duration lease;
    private final ClaimSchedule schedule;
    private final ClaimsInProgress inProgress;
    private final MaintenanceRunner maintenance;
    private final OutageLog outages;
    private final Ticker ticker;
    private final Executor threads;
    private final Runnable onScheduleChanged;

    ClaimRunner(
            ClaimStore claims,
            SourceSelection sources,
            Supplier<String> owner,
            Duration lease,
            ClaimSchedule schedule,
            ClaimsInProgress inProgress,
            MaintenanceRunner maintenance,
            OutageLogs outageLogs,
            Ticker ticker,
            Executor threads,
            Runnable onScheduleChanged) {
        this.claims = claims;
        this.sources = sources;
        this.rotation = new SourceRotation(sources, ticker.nanos());
        this.owner = owner;
        this.lease = lease;
        this.schedule = schedule;
        this.inProgress = inProgress;
        this.maintenance = maintenance;
        this.outages = outageLogs.create("claiming signals");
        this.ticker = ticker;
        this.threads = threads;
        this.onScheduleChanged = onScheduleChanged;
    }

    /** Starts a claim on another thread. */
    void start(PlannedClaim plan) {
        var completed = inProgress.orderedCompletions().takeForClaim();
        threads.execute(() -> claim(plan, completed));
    }

    private void claim(PlannedClaim plan, OrderedCompletions.Batch completed) {
        try {
            var request = plan.request()
                    .withSources(sources)
                    .excluding(inProgress.signalsWithExpiringClaims())
                    .after(completed.completions());
            var result = claimAndDeliver(request);
            outages.recordSuccess();
            switch (result) {
                case ClaimResult.Claimed(var signals, var hasMore, var _) -> {
                    int retries = (int)
                            signals.stream().filter(signal -> !signal.isFresh()).count();
                    schedule.recordSuccess(plan, signals.size(), retries);
                    if (hasMore) {
                        schedule.wake();
                    }
                    maintenance.startOrSchedule(signals.size() == plan.request().max());
                }
                case ClaimResult.Busy(var retry) -> {
                    schedule.recordSuccess(plan, 0, 0);
                    var _ = retry.thenRun(this::claimAgain);
                    maintenance.startOrSchedule(false);
                }
                case ClaimResult.NotLeader _ -> schedule.recordSkipped(plan, ticker.nanos());
            }
        } catch (SQLException | RuntimeException | Error e) {
            // Report every failure to the schedule. Otherwise the claim stays active and blocks further claims.
            outages.recordFailure(e);
            schedule.recordFailure(plan, ticker.nanos());
        } finally {
            completed.end();
            onScheduleChanged.run();
        }
    }

    /** Offers the request to the sources whose turn it is, and then offers the rest to all sources. */
    private ClaimResult claimAndDeliver(ClaimRequest request) throws SQLException {
        var delivered = new ArrayList<ClaimedSignal>();
        var turn = rotation.nextTurn(ticker.nanos());
        if (turn.isPresent() && startDeliveries(request.withSources(turn.get())) instanceof ClaimResult.Claimed first) {
            rotation.recordTurn(first.signals(), request.max());
            if (first.signals().size() == request.max()) {
                return first;
            }
            delivered.addAll(first.signals());
        }

        var rest = request.minus(delivered);
        var result = startDeliveries(rest);
        if (result instanceof ClaimResult.Claimed(var signals, var hasMore, var requestedAt)) {
            rotation.recordClaim(signals, rest.max());
            delivered.addAll(signals);
            return new ClaimResult.Claimed(delivered, hasMore, requestedAt);
        }
        return result;
    }

    private ClaimResult startDeliveries(ClaimRequest request) throws SQLException {
        var result = claims.claim(owner.get(), request, lease);
        if (result instanceof ClaimResult.Claimed(var signals, var _, var requestedAt)) {
            var deadline = Deadline.after(lease, requestedAt);
            signals.forEach(signal -> inProgress.startDelivery(signal, deadline));
        }
        return result;
    }

    private void claimAgain() {
        schedule.wake();
        onScheduleChanged.run();
    }
}
