package io.incumbent.election.protocol;

import io.incumbent.platform.time.Backoff;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * The timing parameters of an election. The constructor rejects combinations that cannot work.
 *
 * @param ttl how long the lease and the term last without a renewal
 * @param renewInterval the interval between renewals
 * @param margin the safety margin for clock drift, which is subtracted from the TTL
 * @param callTimeout the timeout for one call to a store
 * @param drainTimeout how long to wait for fenced work when stepping down
 * @param redisOutage what the leader does while Redis is unavailable
 * @param databaseOutageLimit how long the leader may ride through a PostgreSQL outage, or empty if it does not
 */
public record Timing(
        Duration ttl,
        Duration renewInterval,
        Duration margin,
        Duration callTimeout,
        Duration drainTimeout,
        RedisOutage redisOutage,
        Optional<Duration> databaseOutageLimit) {

    /**
     * The longest allowed TTL. A longer one would only prolong failover. A stored lease or term with a longer TTL is
     * assumed to have been written by another program.
     */
    public static final Duration MAX_TTL = Duration.ofHours(1);

    /** How long a candidate retries reading back its claimed term before it abandons the bid. */
    static final Duration READ_BACK_TIMEOUT = Duration.ofMillis(100);

    static final Duration READ_BACK_RETRY_INTERVAL = Duration.ofMillis(50);
    /**
     * The minimum delay after a renewal or a rejected request. It limits an instance to ten requests per second to each
     * store, including its background checks.
     */
    static final Duration MIN_REQUEST_INTERVAL = Duration.ofMillis(125);
    /**
     * The minimum delay after a rejected request if a release notification arrives. Even a stream of notifications then
     * causes at most twenty requests per second, including the background checks.
     */
    static final Duration MIN_INTERVAL_IF_NOTIFIED = Duration.ofMillis(60);
    /**
     * The minimum backoff after a failed candidacy. It limits the request rate, because each candidacy sends three
     * requests to one store.
     */
    private static final Duration MIN_CANDIDACY_BACKOFF = Duration.ofMillis(600);
    /** The maximum random delay before a bid. It is short because it adds to the failover time. */
    static final Duration BID_JITTER = Duration.ofNanos(500_000);
    /**
     * How long a lease can outlast its reported remaining time. Redis reports whole milliseconds, and keeps a key until
     * its last millisecond has ended.
     */
    static final Duration LEASE_RESOLUTION = Duration.ofMillis(1);
    /** The time allowed for the election thread to learn that a call to a store has timed out. */
    static final Duration TIMEOUT_LATENCY = Duration.ofMillis(10);

    /** How much longer than the TTL a failover may take while both stores are available. */
    public static final Duration TAKEOVER_ALLOWANCE = Duration.ofMillis(500);

    /** How often the leader and the standbys read each other's messages while PostgreSQL is failing. */
    public static final Duration CONSENT_POLL_INTERVAL = Duration.ofMillis(250);

    /** How often a Redis replica reports its offset unless WAIT prompts it. */
    private static final Duration REPLICA_ACKNOWLEDGMENT_INTERVAL = Duration.ofSeconds(1);

    /** How long a departing leader reserves leadership for its successor, which normally needs only milliseconds. */
    private static final Duration RESERVATION = Duration.ofSeconds(2);

    /** What the leader does while Redis is unavailable. */
    public enum RedisOutage {
        /** Suspends leader-only work when the validity period of the lease expires. */
        STEP_DOWN,
        /**
         * Remains the leader based on the term alone. No other instance can be elected in the meantime, and safety
         * depends only on PostgreSQL.
         */
        RIDE_THROUGH
    }

    public Timing {
        requirePositive("incumbent.election.ttl", ttl);
        requirePositive("incumbent.election.renew-interval", renewInterval);
        requirePositive("incumbent.election.margin", margin);
        requirePositive("incumbent.election.call-timeout", callTimeout);
        requirePositive("incumbent.election.drain-timeout", drainTimeout);
        require(
                ttl.compareTo(MAX_TTL) <= 0,
                "incumbent.election.ttl (%s) must not be longer than %s, because there is no leader for"
                        + " that long after a crash",
                ttl,
                MAX_TTL);
        require(
                renewInterval.multipliedBy(2).compareTo(ttl.minus(margin)) < 0,
                "incumbent.election.renew-interval (%s) must be less than half of ttl - margin (%s - %s)."
                        + " Increase incumbent.election.ttl or decrease incumbent.election.renew-interval",
                renewInterval,
                ttl,
                margin);
        require(
                callTimeout.compareTo(renewInterval) <= 0,
                "incumbent.election.call-timeout (%s) must not be longer than incumbent.election.renew-interval (%s)",
                callTimeout,
                renewInterval);
        require(
                drainTimeout.compareTo(ttl) < 0,
                "incumbent.election.drain-timeout (%s) must be shorter than incumbent.election.ttl (%s)",
                drainTimeout,
                ttl);
        if (databaseOutageLimit.isPresent()) {
            var stopSignal = untilStopSignal(ttl.minus(margin));
            var consent = renewInterval.plus(callTimeout.multipliedBy(2));
            require(
                    consent.compareTo(stopSignal) < 0,
                    "incumbent.election.database-outage=ride-through requires renew-interval + 2 * call-timeout (%s)"
                            + " to be less than 3/4 of ttl - margin (%s), so that the standbys can consent before the"
                            + " work is told to stop. Increase incumbent.election.ttl, or decrease"
                            + " incumbent.election.renew-interval or incumbent.election.call-timeout",
                    consent,
                    stopSignal);
            require(
                    databaseOutageLimit.get().compareTo(ttl) > 0,
                    "incumbent.election.database-outage-limit (%s) must be longer than incumbent.election.ttl (%s)",
                    databaseOutageLimit.get(),
                    ttl);
        }
    }

    /** Creates the timing of an instance that does not ride through a PostgreSQL outage. */
    public Timing(
            Duration ttl,
            Duration renewInterval,
            Duration margin,
            Duration callTimeout,
            Duration drainTimeout,
            RedisOutage redisOutage) {
        this(ttl, renewInterval, margin, callTimeout, drainTimeout, redisOutage, Optional.empty());
    }

    public Timing withDatabaseRideThrough(Duration limit) {
        return new Timing(ttl, renewInterval, margin, callTimeout, drainTimeout, redisOutage, Optional.of(limit));
    }

    public boolean ridesThroughDatabaseOutage() {
        return databaseOutageLimit.isPresent();
    }

    /**
     * Returns whether a ride-through works without Redis's WAIT command. Each request for consent must then wait for
     * the replicas' next periodic acknowledgment, which has to arrive before the work is told to stop.
     */
    public boolean allowsPeriodicAcknowledgments() {
        var wait = REPLICA_ACKNOWLEDGMENT_INTERVAL.plus(CONSENT_POLL_INTERVAL);
        // The first request follows a term renewal that timed out. Each later one follows the previous request's wait.
        var beforeRequest = ComparableUtils.max(renewInterval.plus(callTimeout), wait);
        return beforeRequest.plus(wait).compareTo(untilStopSignal(trust())) < 0;
    }

    /** Programs and sessions are told to stop when a quarter of the validity period is left. */
    private static Duration untilStopSignal(Duration trust) {
        return trust.multipliedBy(3).dividedBy(4);
    }

    /** Returns how often the leader requests consent. Doing so twice per renewal gives standbys longer to reply. */
    Duration consentInterval() {
        return consentInterval(renewInterval);
    }

    private static Duration consentInterval(Duration renewInterval) {
        return ComparableUtils.max(renewInterval.dividedBy(2), CONSENT_POLL_INTERVAL.multipliedBy(2));
    }

    /**
     * Returns how long a standby must have been able to take over before it vetoes a ride-through. After an outage, the
     * leader may reconnect to PostgreSQL much later than a standby, so the delay is as long as possible. A failover
     * must still end within three TTLs, including the time until the standby first tests PostgreSQL and the takeover.
     */
    public Duration vetoDelay(ConsentRequest request) {
        var interval = request.renewInterval();
        var untilFirstTest = interval.plus(callTimeout).plus(CONSENT_POLL_INTERVAL);
        // The leader renews its lease once more before it reads the veto.
        var untilTakeover = consentInterval(interval)
                .plus(CONSENT_POLL_INTERVAL)
                .plus(request.ttl())
                .plus(TAKEOVER_ALLOWANCE);
        var latestVeto = request.ttl().multipliedBy(3).minus(untilFirstTest).minus(untilTakeover);
        return ComparableUtils.max(latestVeto, interval.multipliedBy(2));
    }

    /** Returns the leadership validity period, which starts when the claim or renewal request is sent. */
    public Duration trust() {
        return ttl.minus(margin);
    }

    /**
     * Returns the retry interval for failed requests. It is short enough to retry a failed renewal several times before
     * the leadership validity period expires.
     */
    Duration retryInterval() {
        return ComparableUtils.max(renewInterval.dividedBy(3), MIN_REQUEST_INTERVAL.multipliedBy(2));
    }

    /**
     * Returns the maximum backoff after a failed candidacy. It doubles with each consecutive failure to verify a
     * term, because each such candidacy has claimed a term and so added a row to the history.
     */
    Duration candidacyBackoff(int failedVerifications) {
        var initial = ComparableUtils.max(retryInterval(), MIN_CANDIDACY_BACKOFF);
        return Backoff.doubled(initial, failedVerifications, ComparableUtils.max(initial, ttl));
    }

    /**
     * Returns whether the holder of a lease has missed two renewals, or has missed one and the lease may expire before
     * a standby polls again. This is true for a standby's last poll before every takeover from a crashed leader, and
     * never while the leader renews on time.
     */
    public boolean isRenewalOverdue(Duration leaseRemaining) {
        var remainingAfterTwoMisses = ttl.minus(renewInterval.multipliedBy(2));
        return leaseRemaining.compareTo(ComparableUtils.max(remainingAfterTwoMisses, renewInterval)) < 0;
    }

    /**
     * Returns how long a standby delays its bid after a store has recovered, so that the previous leader can resume.
     * That leader may have to wait for a call to time out, and then for up to two retries. The caps ensure that a
     * standby bids within one TTL of the recovery, even if it needs a renew interval to notice it.
     *
     * @param outranked whether the standby must also wait for a standby of higher priority, which may notice the
     *     recovery later
     */
    public Duration resumeWindow(boolean outranked) {
        var window = ComparableUtils.min(callTimeout.plus(retryInterval().multipliedBy(2)), ttl.dividedBy(2));
        return outranked ? ComparableUtils.min(window.plus(reservation()), ttl.minus(renewInterval)) : window;
    }

    /** Returns the longest time without a leader after a crash, provided that both stores are available. */
    public Duration worstCaseFailover() {
        return ttl.plus(TAKEOVER_ALLOWANCE);
    }

    /**
     * Returns how long a released lease and term are reserved for the successor. If the successor has crashed, the
     * group has no leader for this period.
     */
    public Duration reservation() {
        return ComparableUtils.min(RESERVATION, ttl);
    }

    private static void requirePositive(String key, Duration value) {
        require(value.isPositive(), "%s must be greater than zero (for example, 2s), but is %s", key, value);
    }

    private static void require(boolean condition, String message, Object... values) {
        if (!condition) {
            var formatted = Stream.of(values).map(it -> it instanceof Duration duration ? formatSeconds(duration) : it);
            throw new IllegalArgumentException(message.formatted(formatted.toArray()));
        }
    }

    private static String formatSeconds(Duration duration) {
        return BigDecimal.valueOf(duration.toMillis(), 3).stripTrailingZeros().toPlainString() + "s";
    }
}
