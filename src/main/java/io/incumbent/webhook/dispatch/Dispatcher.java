package io.incumbent.webhook.dispatch;

import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.ClaimSchedule.PlannedClaim;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler.Capacity;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueMaintenance;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Claims due signals and passes them to the handler, up to the handler's free capacity. The dispatcher thread only
 * makes decisions. Each claim, outcome report, and claim extension runs on a separate thread, so one database call
 * never delays another.
 *
 * <p>A dispatcher runs for the life of the process. While it is paused or this instance is not the leader, no new
 * delivery starts. In-flight deliveries continue, and their claims are extended until the target responds or the
 * request times out. The next leader can claim such a signal only after its claim has expired.
 */
final class Dispatcher {

    /** Creates the threads on which database calls run. */
    static final ThreadFactory THREADS = Thread.ofVirtual().name("dispatch-", 0).factory();

    /** The backoff after a failed database call. */
    static final Backoff DATABASE_BACKOFF =
            new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2), () -> ThreadLocalRandom.current()
                    .nextLong());

    /**
     * The maximum number of concurrent claims under load. Running several claims overlaps disk I/O with reading
     * results. The value was tuned with DispatchBench.
     */
    private static final int PARALLEL_CLAIMS = 4;

    /** How many batches of outcomes may be waiting to be recorded before the dispatcher stops claiming. */
    private static final int MAX_UNSETTLED_BATCHES = 10;

    /** How often a standby checks whether it has become the leader. The check only reads memory. */
    private static final Duration LEADERSHIP_POLL_INTERVAL = Duration.ofMillis(200);

    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(1);
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);

    private final ClaimStore claims;
    private final QueueMaintenance maintenance;
    private final DeliveryHandler handler;
    private final SourceSelection sources;
    private final DispatchEligibility eligibility;
    private final DispatchConfig config;
    private final Supplier<String> owner;
    private final Ticker ticker;
    private final Duration lease;
    private final ClaimSchedule schedule;
    private final SourceRotation rotation;
    private final ClaimsInProgress inProgress;
    private final OutageLog claimOutages;
    private final OutageLog maintenanceOutages;
    private final Loop loop;
    private volatile boolean closed;

    /**
     * Creates a dispatcher for one delivery target.
     *
     * @param sources the sources whose signals the dispatcher claims
     * @param owner supplies the instance ID, which is recorded as the owner of each claim. The ID no longer changes
     *     once {@code eligibility} allows claims.
     */
    Dispatcher(
            ClaimStore claims,
            QueueMaintenance maintenance,
            DeliveryHandler handler,
            SourceSelection sources,
            DispatchEligibility eligibility,
            DispatchConfig config,
            Supplier<String> owner,
            Ticker ticker,
            Loops loops,
            OutageLogs outageLogs) {
        this.claims = claims;
        this.maintenance = maintenance;
        this.handler = handler;
        this.sources = sources;
        this.eligibility = eligibility;
        this.config = config;
        this.owner = owner;
        this.ticker = ticker;
        this.lease = config.claimLease();
        this.loop = loops.create("dispatcher", Work.NO_IO);
        this.schedule = createSchedule(config, ticker.nanos());
        this.rotation = new SourceRotation(sources, ticker.nanos());
        this.claimOutages = outageLogs.create("claiming signals");
        this.maintenanceOutages = outageLogs.create("queue maintenance");
        this.inProgress = new ClaimsInProgress(
                claims, handler, eligibility, lease, schedule, outageLogs, ticker, loops, loop::wake);
        handler.addCapacityListener(loop::wake);
    }

    private static ClaimSchedule createSchedule(DispatchConfig config, long now) {
        int lingerThreshold = Math.min(config.maxInFlight(), config.batch()) / 4;
        return new ClaimSchedule(
                config.pollInterval(), config.batch(), lingerThreshold, PARALLEL_CLAIMS, DATABASE_BACKOFF, now);
    }

    void start() {
        Thread.ofPlatform()
                .name("dispatcher")
                .daemon()
                .start(() -> loop.run(() -> !closed, () -> loop.await(runIteration())));
    }

    /** Wakes the dispatcher because signals may be due. Can be called from any thread and does not block. */
    void wake() {
        schedule.wake();
        loop.wake();
    }

    /**
     * Stops claiming, and blocks until the outcomes of all in-flight deliveries are recorded or the drain timeout
     * expires. Signals that have not been sent are requeued immediately. Deliveries that outlast the timeout continue
     * and keep their claims. If the dispatcher is already paused, this method does not wait for them again.
     */
    synchronized void pause() {
        if (!inProgress.isPaused()) {
            inProgress.pause();
            inProgress.requeueUnsent();
            awaitWhile(() -> schedule.activeClaims() > 0 || inProgress.size() > 0, config.drainTimeout());
        }
        inProgress.requeueUnsent();
        awaitWhile(inProgress::hasUnrecordedOutcomes, REPORT_TIMEOUT);
    }

    /** Starts claiming again after {@link #pause}. */
    synchronized void resume() {
        inProgress.resume();
        wake();
    }

    /**
     * Pauses the dispatcher and ends its thread, because the process is about to exit.
     *
     * <p>A signal that may have been sent stays claimed until its claim expires. The target may still be processing it,
     * so the attempt counts and no other instance may claim it earlier.
     */
    synchronized void stop() {
        pause();
        closed = true;
        loop.wake();
    }

    private void awaitWhile(BooleanSupplier condition, Duration timeout) {
        var deadline = Deadline.after(timeout, ticker.nanos());
        while (condition.getAsBoolean() && !deadline.hasPassed(ticker.nanos())) {
            LockSupport.parkNanos(DRAIN_POLL_INTERVAL.toNanos());
        }
    }

    /** Starts any claims and extensions that are due, and returns how long to wait before the next iteration. */
    private Duration runIteration() {
        long now = ticker.nanos();
        var untilExtension = inProgress.extendExpiring(now);
        if (inProgress.isPaused() || !eligibility.canClaim()) {
            inProgress.requeueUnsent();
            return min(LEADERSHIP_POLL_INTERVAL, untilExtension);
        }

        int maxUnsettled = config.maxInFlight() + MAX_UNSETTLED_BATCHES * config.batch();
        var capacity = handler.capacity().limitedTo(maxUnsettled - inProgress.size());
        for (var plan = schedule.next(capacity, now); plan.isPresent(); plan = schedule.next(capacity, now)) {
            var next = plan.get();
            THREADS.newThread(() -> claim(next)).start();
        }
        return min(timeUntilClaim(capacity, now), untilExtension);
    }

    /**
     * Returns the time until the next claim. If no capacity is free, returns how long to wait for the handler to free
     * some.
     */
    private Duration timeUntilClaim(Capacity capacity, long now) {
        var untilCapacity = handler.timeUntilCapacity();
        var maxWait = untilCapacity.isPositive() ? untilCapacity : lease;
        return capacity.total() > 0 && schedule.activeClaims() == 0
                ? min(schedule.timeUntilNextClaim(capacity, now), maxWait)
                : maxWait;
    }

    private void claim(PlannedClaim plan) {
        try {
            var request = plan.request().withSources(sources).excluding(inProgress.signalsWithExpiringClaims());
            var result = claimAndDeliver(request);
            claimOutages.recordSuccess();
            switch (result) {
                case ClaimResult.Claimed(var signals, var hasMore, var _) -> {
                    int retries = (int)
                            signals.stream().filter(signal -> !signal.isFresh()).count();
                    schedule.recordSuccess(plan, signals.size(), retries);
                    if (hasMore) {
                        schedule.wake();
                    }
                    scheduleMaintenance(signals.size() == plan.request().max());
                }
                case ClaimResult.Busy(var retry) -> {
                    schedule.recordSuccess(plan, 0, 0);
                    var _ = retry.thenRun(this::wake);
                    scheduleMaintenance(false);
                }
                case ClaimResult.NotLeader _ -> schedule.recordSkipped(plan, ticker.nanos());
            }
        } catch (SQLException | RuntimeException | Error e) {
            // Report every failure to the schedule. Otherwise the claim stays active and blocks further claims.
            claimOutages.recordFailure(e);
            schedule.recordFailure(plan, ticker.nanos());
        } finally {
            loop.wake();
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

    /**
     * Runs queue maintenance if it is due. Otherwise, if the queue is not under load, schedules a claim for the time at
     * which maintenance becomes due.
     */
    private void scheduleMaintenance(boolean underLoad) {
        var delay = maintenance.tryReserveRun(underLoad);
        if (delay.isZero()) {
            THREADS.newThread(this::runMaintenance).start();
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
            loop.wake();
        }
    }

    private static Duration min(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }
}
