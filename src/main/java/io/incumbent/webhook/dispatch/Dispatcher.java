package io.incumbent.webhook.dispatch;

import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler.Capacity;
import io.incumbent.webhook.dispatch.delivery.DeliveryPolicies;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueMaintenance;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Decides when to claim signals for one target, up to the handler's free capacity. The decision performs no I/O, so it
 * runs on whichever thread reports an event, and the dispatcher's own thread only waits for deadlines. The database
 * calls that claim signals ({@link ClaimRunner}), record outcomes and extend claims ({@link ClaimsInProgress}) run on
 * separate threads, so a slow call delays no other kind of call. Only {@link OrderedCompletions}, the successful
 * deliveries of signals with an ordering key, wait for the next claim call, which records them to save a commit.
 *
 * <p>A dispatcher runs for the life of the process. While it is paused or this instance is not the leader, no new
 * delivery starts. In-flight deliveries continue, and their claims are extended until the target responds or the
 * request times out. The next leader can claim such a signal only after its claim has expired.
 */
final class Dispatcher {

    /** The most claim calls that run at once. With several, one can wait for the disk while another reads rows. */
    private static final int PARALLEL_CLAIMS = 4;

    /** How many batches of outcomes may be waiting to be recorded before the dispatcher stops claiming. */
    private static final int MAX_UNRECORDED_BATCHES = 10;

    /** How often a standby checks whether it has become the leader. The check only reads memory. */
    private static final Duration LEADERSHIP_POLL_INTERVAL = Duration.ofMillis(200);

    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(1);
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);

    private final DeliveryHandler handler;
    private final DispatchEligibility eligibility;
    private final DispatchConfig config;
    private final Ticker ticker;
    private final Duration shortestLease;
    private final ClaimSchedule schedule;
    private final SourceProbes sourceProbes;
    private final ClaimsInProgress inProgress;
    private final ClaimRunner claimRunner;
    private final Loop loop;
    private final Object iterationLock = new Object();
    private Deadline nextIteration = new Deadline(0); // Guarded by iterationLock.
    private volatile boolean running;
    private Deadline drainDeadline = new Deadline(0);

    /**
     * @param sources the sources whose signals the dispatcher claims
     * @param owner supplies the instance ID, which is recorded as the owner of each claim. The ID no longer changes
     *     once {@code eligibility} allows claims.
     * @param threads runs the database calls
     */
    Dispatcher(
            ClaimStore claims,
            QueueMaintenance maintenance,
            DeliveryHandler handler,
            SourceSelection sources,
            DispatchEligibility eligibility,
            DispatchConfig config,
            DeliveryPolicies policies,
            Supplier<String> owner,
            Ticker ticker,
            Executor threads,
            Loops loops,
            OutageLogs outageLogs) {
        this.handler = handler;
        this.eligibility = eligibility;
        this.config = config;
        this.ticker = ticker;
        var leases = policies.claimLeases(sources);
        this.shortestLease = leases.shortest();
        this.sourceProbes = new SourceProbes(policies.probeIntervals(sources), ticker.nanos());
        this.loop = loops.create("dispatcher", Work.NO_IO);
        int fullClaimSize = Math.min(config.maxInFlight(), config.batch());
        this.schedule = new ClaimSchedule(
                config.pollInterval(),
                config.batch(),
                fullClaimSize,
                PARALLEL_CLAIMS,
                DatabaseCalls.BACKOFF,
                ticker.nanos());
        this.inProgress = new ClaimsInProgress(
                claims, handler, eligibility, leases, schedule, outageLogs, ticker, threads, loops, this::onEvent);
        this.claimRunner = new ClaimRunner(
                claims,
                sources,
                new SourceRotation(sources, ticker.nanos()),
                owner,
                leases,
                schedule,
                inProgress,
                maintenance,
                outageLogs.create("claiming signals"),
                outageLogs.create("queue maintenance"),
                ticker,
                threads,
                this::onEvent);
        handler.addCapacityListener(this::onEvent);
    }

    void start() {
        running = true;
        Thread.ofPlatform()
                .name("dispatcher")
                .daemon()
                .start(() -> loop.run(() -> running, () -> loop.await(onDeadline())));
    }

    /** Wakes the dispatcher because signals may be due. Can be called from any thread and does not block. */
    void wake() {
        schedule.wake();
        onEvent();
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
        running = false;
        loop.wake();
        onEvent(); // Reports the ordered completions that the loop may have left behind.
    }

    private void awaitWhile(BooleanSupplier condition, Duration timeout) {
        var deadline = Deadline.after(timeout, ticker.nanos());
        while (condition.getAsBoolean() && !deadline.hasPassed(ticker.nanos())) {
            LockSupport.parkNanos(DRAIN_POLL_INTERVAL.toNanos());
        }
    }

    /** Runs an iteration on the dispatcher's thread, and returns how long that thread may then wait. */
    private Duration onDeadline() {
        synchronized (iterationLock) {
            long now = ticker.nanos();
            var delay = runIteration(now);
            nextIteration = Deadline.after(delay, now);
            return delay;
        }
    }

    /** Runs an iteration on the caller's thread, and wakes the dispatcher's thread if the next one is due sooner. */
    private void onEvent() {
        synchronized (iterationLock) {
            if (!running) {
                inProgress.orderedCompletions().reportWithoutClaim();
                return;
            }
            try {
                long now = ticker.nanos();
                if (!mayClaim()) {
                    // An iteration that may not claim visits every delivery to requeue the unsent ones. That is too
                    // slow for each event, so leave it to the dispatcher's thread, which handles many events at once.
                    loop.wake();
                    return;
                }
                var delay = runIteration(now);
                if (delay.compareTo(nextIteration.remaining(now)) < 0) {
                    loop.wake();
                }
            } catch (RuntimeException | Error _) {
                loop.wake(); // The loop repeats the iteration, and reports the error if it persists.
            }
        }
    }

    /** Starts any claims and extensions that are due, and returns how long to wait before the next iteration. */
    private Duration runIteration(long now) {
        var untilExtension = inProgress.extendExpiring(now);
        if (!mayClaim()) {
            inProgress.requeueUnsent();
            inProgress.orderedCompletions().reportWithoutClaim();
            return ComparableUtils.min(LEADERSHIP_POLL_INTERVAL, untilExtension);
        }

        schedule.planClaims(this::freeCapacity, now).forEach(claimRunner::start);
        if (schedule.activeClaims() == 0) {
            // Record ordered completions separately only if no claim call is running. Otherwise, the next claim call
            // may record them, which saves a commit.
            inProgress.orderedCompletions().reportWithoutClaim();
        }
        var capacity = freeCapacity();
        var delay = ComparableUtils.min(timeUntilClaim(capacity, now), untilExtension);
        if (!capacity.probing()) {
            return delay;
        }
        startSourceProbes(now);
        return ComparableUtils.min(delay, sourceProbes.timeUntilDue(now).orElse(delay));
    }

    private void startSourceProbes(long now) {
        for (var sources : sourceProbes.takeDue(now)) {
            schedule.planSourceProbe(sources, limitInProgress(handler.sourceProbeCapacity()))
                    .ifPresent(claimRunner::start);
        }
    }

    private boolean mayClaim() {
        return !inProgress.isPaused() && eligibility.canClaim();
    }

    private Capacity freeCapacity() {
        return limitInProgress(handler.capacity());
    }

    private Capacity limitInProgress(Capacity capacity) {
        int maxInProgress = config.maxInFlight() + MAX_UNRECORDED_BATCHES * config.batch();
        return capacity.limitedTo(maxInProgress - inProgress.size());
    }

    /** Returns how long to wait before trying to claim again, unless an event starts an iteration sooner. */
    private Duration timeUntilClaim(Capacity capacity, long now) {
        var untilCapacity = handler.timeUntilCapacity(); // Zero unless a rate limit or a pause restricts deliveries.
        var maxWait = untilCapacity.isPositive() ? untilCapacity : shortestLease;
        if (capacity.total() <= 0 || schedule.activeClaims() != 0) {
            return maxWait; // Freed capacity and the end of a claim call are both reported as events.
        }
        return ComparableUtils.min(schedule.timeUntilNextClaim(capacity, now), maxWait);
    }
}
