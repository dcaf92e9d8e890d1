package io.incumbent.webhook.dispatch;

import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler.Capacity;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueMaintenance;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Decides when to claim signals for one target, up to the handler's free capacity. The dispatcher thread performs no
 * I/O. Each claim ({@link ClaimRunner}), outcome report, and claim extension ({@link ClaimsInProgress}) runs on a
 * separate thread, so one database call never delays another.
 *
 * <p>A dispatcher runs for the life of the process. While it is paused or this instance is not the leader, no new
 * delivery starts. In-flight deliveries continue, and their claims are extended until the target responds or the
 * request times out. The next leader can claim such a signal only after its claim has expired.
 */
final class Dispatcher {

    /**
     * The maximum number of concurrent claims under load. Running several claims overlaps disk I/O with reading
     * results. The value was tuned with {@code make bench NAME=delivery}.
     */
    private static final int PARALLEL_CLAIMS = 4;

    /** How many batches of outcomes may be waiting to be recorded before the dispatcher stops claiming. */
    private static final int MAX_UNSETTLED_BATCHES = 10;

    /** How often a standby checks whether it has become the leader. The check only reads memory. */
    private static final Duration LEADERSHIP_POLL_INTERVAL = Duration.ofMillis(200);

    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(1);
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);

    private final DeliveryHandler handler;
    private final DispatchEligibility eligibility;
    private final DispatchConfig config;
    private final Ticker ticker;
    private final Duration lease;
    private final ClaimSchedule schedule;
    private final ClaimsInProgress inProgress;
    private final ClaimRunner claimRunner;
    private final Loop loop;
    private volatile boolean closed;
    private Deadline drainDeadline = new Deadline(0);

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
        this.handler = handler;
        this.eligibility = eligibility;
        this.config = config;
        this.ticker = ticker;
        this.lease = config.claimLease();
        this.loop = loops.create("dispatcher", Work.NO_IO);
        this.schedule = createSchedule(config, ticker.nanos());
        this.inProgress = new ClaimsInProgress(
                claims, handler, eligibility, lease, schedule, outageLogs, ticker, loops, loop::wake);
        var maintenanceRunner = new MaintenanceRunner(maintenance, schedule, outageLogs, ticker, loop::wake);
        this.claimRunner = new ClaimRunner(
                claims, sources, owner, lease, schedule, inProgress, maintenanceRunner, outageLogs, ticker, loop::wake);
        handler.addCapacityListener(loop::wake);
    }

    private static ClaimSchedule createSchedule(DispatchConfig config, long now) {
        int lingerThreshold = Math.min(config.maxInFlight(), config.batch()) / 4;
        return new ClaimSchedule(
                config.pollInterval(), config.batch(), lingerThreshold, PARALLEL_CLAIMS, DatabaseCalls.BACKOFF, now);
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
     * and keep their claims. If the dispatcher is already paused, the timeout does not start again.
     *
     * @param urgent ends the wait as soon as it returns true
     */
    synchronized void pause(BooleanSupplier urgent) {
        if (!inProgress.isPaused()) {
            inProgress.pause();
            drainDeadline = Deadline.after(config.drainTimeout(), ticker.nanos());
        }
        inProgress.requeueUnsent();
        awaitWhile(
                () -> !urgent.getAsBoolean() && (schedule.activeClaims() > 0 || inProgress.size() > 0),
                drainDeadline.remaining(ticker.nanos()));
        inProgress.requeueUnsent();
        awaitWhile(() -> !urgent.getAsBoolean() && inProgress.hasUnrecordedOutcomes(), REPORT_TIMEOUT);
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
        pause(() -> false);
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
            claimRunner.start(plan.get());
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

    private static Duration min(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }
}
