package io.incumbent.webhook.dispatch;

import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler.Capacity;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides when to claim signals and how many. The caller reports events together with the current time, and asks for
 * the next claim. While the queue is short, only one claim runs at a time. Once a claim returns as many signals as it
 * requested, several claims run in parallel.
 *
 * <p>Retries are claimed alongside fresh signals, up to their share of the free capacity and at most half of each
 * claim, so that a backlog of one kind does not delay the other.
 */
final class ClaimSchedule {

    /**
     * How long after the previous claim a small claim may start, so that more capacity frees up first. Each claim costs
     * a transaction, so fewer, larger claims are cheaper.
     */
    private static final Duration LINGER = Duration.ofMillis(20);

    /**
     * Replaces {@link #LINGER} for a claim of a quarter to half of the full size. It lets a fast target free more
     * slots, but does not leave many slots of a slower target idle. Tuned with {@code make bench NAME=delivery}.
     */
    private static final Duration SHORT_LINGER = Duration.ofMillis(3);

    private final Duration pollInterval;
    private final int batchSize;
    private final int fullClaimSize;
    private final int parallelClaims;
    private final Backoff backoff;

    /** Counts the hints that signals may be due. */
    private long wakeups;

    /**
     * The wakeups that need no further claim. A claim that returns fewer signals than it requested handles every wakeup
     * from before its start. It has left no due signals behind, except retries, which {@link #moreRetriesDue} tracks.
     */
    private long handledWakeups;

    private boolean lastClaimFull;
    private int activeClaims;
    private int reservedSlots;
    private int reservedRetries;
    private boolean moreRetriesDue;
    private boolean probesNewest;
    private int consecutiveFailures;
    private Deadline nextPoll;
    private Deadline backoffDeadline;
    private long lastClaimNanos;
    private Optional<Deadline> nextWakeup = Optional.empty();

    /**
     * Creates a schedule whose first claim is due immediately.
     *
     * @param pollInterval the maximum time between two claims
     * @param batchSize the maximum number of signals per claim
     * @param fullClaimSize the size of a claim if all capacity is free. Claims of less than half this size are delayed
     *     briefly.
     * @param parallelClaims the maximum number of concurrent claims
     */
    ClaimSchedule(
            Duration pollInterval, int batchSize, int fullClaimSize, int parallelClaims, Backoff backoff, long now) {
        this.pollInterval = pollInterval;
        this.batchSize = batchSize;
        this.fullClaimSize = fullClaimSize;
        this.parallelClaims = parallelClaims;
        this.backoff = backoff;
        nextPoll = new Deadline(now);
        backoffDeadline = new Deadline(now);
        lastClaimNanos = now - LINGER.toNanos();
    }

    /**
     * A claim that the caller must execute. The caller must then report the result to this schedule.
     *
     * @param wakeupCount the number of wakeups before the claim started. The claim may miss signals that trigger a
     *     later wakeup.
     */
    record PlannedClaim(ClaimRequest request, long wakeupCount) {

        /** Returns whether this claim is limited to the sources of one of the {@link SourceProbes}. */
        boolean isSourceProbe() {
            return !request.sources().equals(SourceSelection.ALL);
        }
    }

    /** Records that signals may be due. */
    synchronized void wake() {
        wakeups++;
    }

    /** Records that a signal becomes due after the given delay. */
    synchronized void wakeAfter(Duration delay, long now) {
        var due = Deadline.after(delay, now);
        nextWakeup = Optional.of(nextWakeup.map(due::earlier).orElse(due));
    }

    /**
     * Returns all claims that should start now. The capacity is read under the lock. Otherwise, a claim could fill its
     * slots and release their reservation in between, and the same slots would be claimed for twice.
     */
    synchronized List<PlannedClaim> planClaims(Supplier<Capacity> freeCapacity, long now) {
        var capacity = freeCapacity.get();
        var plans = new ArrayList<PlannedClaim>();
        for (var plan = next(capacity, now); plan.isPresent(); plan = next(capacity, now)) {
            plans.add(plan.get());
        }
        return plans;
    }

    /**
     * Returns the next claim to execute, or empty if none should start now.
     *
     * @param capacity the handler's free capacity, including the slots that active claims have reserved
     */
    synchronized Optional<PlannedClaim> next(Capacity capacity, long now) {
        int max = availableSlots(capacity);
        int maxRetries = availableRetrySlots(capacity);
        boolean hasWaited = lingerDeadline(max).hasPassed(now) && backoffDeadline.hasPassed(now);
        int maxActiveClaims = lastClaimFull ? parallelClaims : 1;
        if (max <= 0 || !hasWaited || activeClaims >= maxActiveClaims || !shouldClaim(maxRetries, now)) {
            return Optional.empty();
        }

        if (isPollOrWakeupDue(now)) {
            wakeups++; // An expired timer counts as a wakeup, so claiming continues until a claim is not full.
            nextWakeup = Optional.empty();
        }
        nextPoll = Deadline.after(pollInterval, now);
        lastClaimNanos = now;

        var request = capacity.probing() ? probeRequest(max, maxRetries) : regularRequest(capacity, max, maxRetries);
        return Optional.of(reserve(request));
    }

    /** Returns the claim for a round of {@link SourceProbes}, or empty if there is no capacity for it. */
    synchronized Optional<PlannedClaim> planSourceProbe(SourceSelection sources, Capacity freeCapacity) {
        var capacity = freeCapacity.limitedTo(batchSize);
        var request =
                new ClaimRequest(capacity.total(), capacity.retries(), capacity.retryShare(), /* newestFirst= */ false);
        return request.max() == 0 ? Optional.empty() : Optional.of(reserve(request.withSources(sources)));
    }

    private PlannedClaim reserve(ClaimRequest request) {
        activeClaims++;
        reservedSlots += request.max();
        reservedRetries += request.maxRetries();
        return new PlannedClaim(request, wakeups);
    }

    private Deadline lingerDeadline(int size) {
        if (2 * size >= fullClaimSize) {
            return new Deadline(lastClaimNanos);
        }
        return Deadline.after(4 * size > fullClaimSize ? SHORT_LINGER : LINGER, lastClaimNanos);
    }

    private int availableSlots(Capacity capacity) {
        return Math.min(batchSize, capacity.total() - reservedSlots);
    }

    private int availableRetrySlots(Capacity capacity) {
        return Math.clamp(capacity.retries() - reservedRetries, 0, Math.max(0, availableSlots(capacity)));
    }

    /** Even if fresh signals are waiting, retries get their unreserved share, up to half of the claim. */
    private ClaimRequest regularRequest(Capacity capacity, int max, int maxRetries) {
        int maxShare = Math.min(ClaimRequest.randomlyRoundedHalf(max), maxRetries);
        int retryShare = Math.clamp(capacity.retryShare() - reservedRetries, 0, maxShare);
        return new ClaimRequest(max, maxRetries, retryShare, /* newestFirst= */ false);
    }

    /**
     * Returns a request for circuit breaker probes, alternating between the oldest and the newest signals. If the
     * target fails only for one kind of signal, a burst of those signals at one end of the queue could otherwise keep
     * the breaker open.
     */
    private ClaimRequest probeRequest(int max, int maxRetries) {
        int probes = (max + 1) / 2;
        probesNewest = !probesNewest;
        return new ClaimRequest(probes, Math.min((maxRetries + 1) / 2, probes), /* retryShare= */ 0, probesNewest);
    }

    private boolean shouldClaim(int retrySlots, long now) {
        return wakeups > handledWakeups || (moreRetriesDue && retrySlots > 0) || isPollOrWakeupDue(now);
    }

    private boolean isPollOrWakeupDue(long now) {
        return nextPoll.hasPassed(now) || Deadline.isDue(nextWakeup, now);
    }

    /** Records a successful claim. If it reached its limit of retries, more are claimed once there is capacity. */
    synchronized void recordSuccess(PlannedClaim plan, int claimed, int claimedRetries) {
        consecutiveFailures = 0;
        releaseReservation(plan);
        if (plan.isSourceProbe()) {
            return; // It does not show whether the other sources have due signals.
        }
        lastClaimFull = claimed == plan.request().max();
        if (!lastClaimFull) {
            handledWakeups = Math.max(handledWakeups, plan.wakeupCount());
            moreRetriesDue = claimedRetries == plan.request().maxRetries();
        }
    }

    /**
     * Records that a claim was skipped because this instance is not the leader. The next claim starts as soon as it
     * becomes the leader.
     */
    synchronized void recordSkipped(PlannedClaim plan, long now) {
        nextPoll = new Deadline(now);
        lastClaimFull = false;
        releaseReservation(plan);
    }

    synchronized void recordFailure(PlannedClaim plan, long now) {
        wakeups++; // Claim again after the backoff.
        lastClaimFull = false;
        consecutiveFailures++;
        backoffDeadline = Deadline.after(backoff.delayAfter(consecutiveFailures), now);
        releaseReservation(plan);
    }

    private void releaseReservation(PlannedClaim plan) {
        activeClaims--;
        reservedSlots -= plan.request().max();
        reservedRetries -= plan.request().maxRetries();
    }

    synchronized int activeClaims() {
        return activeClaims;
    }

    /**
     * Returns the time until the next claim, assuming that there is no wakeup.
     *
     * @param capacity the free capacity. It must be positive, and no active claim may have reserved any of it.
     */
    synchronized Duration timeUntilNextClaim(Capacity capacity, long now) {
        if (shouldClaim(availableRetrySlots(capacity), now)) {
            return backoffDeadline.later(lingerDeadline(capacity.total())).remaining(now);
        }
        var earliest = nextWakeup.map(nextPoll::earlier).orElse(nextPoll);
        return earliest.later(backoffDeadline).remaining(now);
    }
}
