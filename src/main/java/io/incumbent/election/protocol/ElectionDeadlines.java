package io.incumbent.election.protocol;

import io.incumbent.election.protocol.Timing.RedisOutage;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Computes how long an instance may act as the leader, and the other deadlines of the election. Deadlines have jitter
 * wherever many instances would otherwise act at the same time.
 */
record ElectionDeadlines(Timing timing, RandomGenerator random) {

    /**
     * Returns the time until which a granted lease or term may be relied on. The period starts when the request was
     * sent, so a slow response cannot extend it.
     */
    Deadline trust(long sentAt) {
        return Deadline.after(timing.trust(), sentAt);
    }

    /** Returns when the request was sent that resulted in the given deadline. This is the inverse of {@link #trust}. */
    long startOfTrust(Deadline trust) {
        return trust.nanos() - timing.trust().toNanos();
    }

    /**
     * Returns the trust deadline after a successful renewal. The deadline never moves backward, because responses may
     * arrive out of order. A request sent before a clock jump does not extend it, because the age of that request is
     * unknown.
     */
    Deadline extendTrust(Deadline current, long sentAt, Optional<Deadline> jumpedAt) {
        boolean sentAfterJump = jumpedAt.isEmpty() || jumpedAt.get().hasPassed(sentAt);
        return sentAfterJump ? current.later(trust(sentAt)) : current;
    }

    /**
     * Returns the time until which a leader may act. This is the earlier of the lease and term deadlines, or just the
     * term deadline with {@link RedisOutage#RIDE_THROUGH}.
     */
    Deadline trustedUntil(Deadline lease, Deadline term) {
        return switch (timing.redisOutage()) {
            case STEP_DOWN -> lease.earlier(term);
            case RIDE_THROUGH -> term;
        };
    }

    /** Returns the timeout for a call, capped at the time remaining until the {@code trust} deadline. */
    Duration callTimeout(Deadline trust, long now) {
        return ComparableUtils.min(trust.remaining(now), timing.callTimeout());
    }

    /** Returns the deadline for the response to a request that a candidate sends now. */
    Deadline responseDeadline(Deadline trust, long now) {
        return trust.earlier(Deadline.after(timing.callTimeout(), now));
    }

    /** Returns a time just after {@code delay}, with jitter so that standbys do not all bid at once. */
    Deadline bidAfter(Duration delay, long now) {
        return Deadline.after(delay.plusNanos(random.nextLong(Timing.BID_JITTER.toNanos())), now);
    }

    /** Returns a time just after the expiry of a lease, term, or reservation that has the given time remaining. */
    Deadline afterExpiry(Duration remaining, long now) {
        return bidAfter(remaining, now);
    }

    /**
     * Returns the time of the next bid: just after the lease expires, or after one renew interval if that is sooner.
     *
     * <p>A bid before the expiry is only a poll, which is rejected while the lease is held. The rate limit then delays
     * the next bid, which must not make the bid at the expiry late. The poll is therefore sent at least two request
     * intervals before the expiry, and is skipped if less time than that remains.
     */
    Deadline nextBid(Duration leaseRemaining, long now) {
        var remaining = ComparableUtils.min(leaseRemaining, Deadline.MAX_DELAY).plus(Timing.LEASE_RESOLUTION);
        var expiry = afterExpiry(remaining, now);
        var pollAt = nextRenewal(now);
        var timeLeftToPoll = remaining.minus(Timing.MIN_REQUEST_INTERVAL.multipliedBy(2));
        boolean skipsPoll = expiry.hasPassed(pollAt.nanos()) || !timeLeftToPoll.isPositive();
        var bidAt = skipsPoll ? expiry : pollAt.earlier(Deadline.after(timeLeftToPoll, now));
        return bidAt.later(earliestNextRequest(now));
    }

    /**
     * Returns the time of the next renewal. Jitter shortens the interval by up to 10%, which spreads out the load when
     * many groups share a store.
     */
    Deadline nextRenewal(long now) {
        long interval = timing.renewInterval().toNanos();
        return Deadline.after(Duration.ofNanos(interval - random.nextLong(interval / 10 + 1)), now);
    }

    /**
     * Returns the time of the renewal after the one that is sent now. It is late enough for the current call to have
     * completed or timed out, because the outcome determines what the next renewal sends.
     */
    Deadline nextRenewalAfterCall(long now) {
        return nextRenewal(now).later(Deadline.after(timing.callTimeout().plus(Timing.TIMEOUT_LATENCY), now));
    }

    /** Returns when to retry a failed request, which is after 50% to 100% of the retry interval. */
    Deadline nextRetry(long now) {
        return Deadline.after(withJitter(timing.retryInterval()), now);
    }

    /**
     * Returns when a leader retries a failed read. The minimum delay leaves room within the rate limit for the requests
     * that follow if the leader has been replaced: a rejected renewal, a release, and the first bids.
     */
    Deadline nextReadRetry(long now) {
        return nextRetry(now).later(Deadline.after(Timing.MIN_REQUEST_INTERVAL.multipliedBy(3), now));
    }

    /** Returns whether a lease was granted so recently that its holder may still be claiming a term. */
    boolean wasJustGranted(Duration remaining) {
        return remaining.compareTo(timing.ttl().minus(timing.retryInterval())) > 0;
    }

    /** Returns when to poll after losing to another candidate. The delay gives the winner time to claim its term. */
    Deadline nextPollAfterElection(long now) {
        return Deadline.after(timing.retryInterval(), now);
    }

    /** Returns when to bid again after a failed candidacy. See {@link Timing#candidacyBackoff}. */
    Deadline nextBidAfterFailedCandidacy(int failedVerifications, long now) {
        return Deadline.after(withJitter(timing.candidacyBackoff(failedVerifications)), now);
    }

    /** Returns the earliest time for the next request after a rejection. */
    Deadline earliestNextRequest(long now) {
        return Deadline.after(Timing.MIN_REQUEST_INTERVAL, now);
    }

    /**
     * Returns the earliest time to retry a rejected claim. The first retry may have been sent without any delay, so
     * later ones wait for two request intervals to stay within the rate limit.
     */
    Deadline earliestClaimRetry(long now) {
        return Deadline.after(Timing.MIN_REQUEST_INTERVAL.multipliedBy(2), now);
    }

    /** Returns the earliest time for the next bid if a release notification arrives after a rejected bid. */
    Deadline earliestBidIfNotified(long now) {
        return bidAfter(Timing.MIN_INTERVAL_IF_NOTIFIED, now);
    }

    /** Returns the earliest time for a former leader to bid again. The delay lets all other instances bid first. */
    Deadline earliestBidAfterStepDown(long now) {
        return Deadline.after(timing.renewInterval().plus(timing.retryInterval()), now);
    }

    /** Returns a random duration between 50% and 100% of {@code delay}. */
    private Duration withJitter(Duration delay) {
        long nanos = delay.toNanos();
        return Duration.ofNanos(nanos - random.nextLong(nanos / 2 + 1));
    }
}
