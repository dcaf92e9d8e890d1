package io.incumbent.election.wiring;

import io.incumbent.election.protocol.Timing;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Derives the renew interval, the margin and the call timeout from the TTL if their defaults do not fit. A setting that
 * the user has set is never changed, and neither is a combination that is valid with the defaults.
 *
 * @param explicitKeys those of the three settings that the user has set
 */
record TimingDerivation(ElectionConfig config, List<String> explicitKeys) {

    private static final String RENEW_INTERVAL = "incumbent.election.renew-interval";
    private static final String MARGIN = "incumbent.election.margin";
    private static final String CALL_TIMEOUT = "incumbent.election.call-timeout";

    /** With a shorter TTL, ordinary scheduling delays stop the work. The default drain timeout also fits into it. */
    private static final Duration MIN_TTL = Duration.ofSeconds(3);

    /** A shorter call timeout would not fit a login to PostgreSQL, so no instance could be elected. */
    private static final long MIN_DERIVED_MILLIS = 300;

    /** A derived margin tolerates the same rate of clock drift as the defaults, which is 1 second in 9. */
    private static final int TTL_PER_MARGIN = 9;

    /** The default of both the margin and the call timeout. No derived value is longer unless it has to be. */
    private static final long PREFERRED_MILLIS = 1000;

    static TimingDerivation of(ElectionConfig config, Predicate<String> isSetByUser) {
        return new TimingDerivation(
                config,
                Stream.of(RENEW_INTERVAL, MARGIN, CALL_TIMEOUT)
                        .filter(isSetByUser)
                        .toList());
    }

    /** @throws ConfigurationException if no values of the unset settings make the timing valid */
    Timing timing() {
        try {
            return ElectionSettings.timing(config);
        } catch (ConfigurationException rejection) {
            var ttl = config.ttl();
            if (!ttl.isPositive() || ttl.compareTo(Timing.MAX_TTL) > 0) {
                throw rejection;
            }
            if (ttl.compareTo(MIN_TTL) < 0) {
                throw withAdvice(
                        rejection,
                        "Timings are derived only from an incumbent.election.ttl of 3s or more. For a shorter"
                                + " TTL, set renew-interval, margin, call-timeout and drain-timeout to fit it");
            }
            return deriveOrExplain();
        }
    }

    private Timing deriveOrExplain() {
        try {
            return derive();
        } catch (ConfigurationException rejection) {
            // Try again as if the user had set none of the three. If that throws too, their values are not the cause.
            new TimingDerivation(config, List.of()).derive();
            throw withAdvice(
                    rejection,
                    "To have the timings derived from the TTL instead, remove " + String.join(" and ", explicitKeys));
        }
    }

    private Timing derive() {
        var margin = explicitKeys.contains(MARGIN)
                ? config.margin()
                : preferredOrLess(config.ttl().toMillis() / TTL_PER_MARGIN);
        long validityMillis = config.ttl().minus(margin).toMillis();
        var renewInterval =
                explicitKeys.contains(RENEW_INTERVAL) ? config.renewInterval() : renewInterval(validityMillis);
        var callTimeout =
                explicitKeys.contains(CALL_TIMEOUT) ? config.callTimeout() : callTimeout(validityMillis, renewInterval);
        return ElectionSettings.timing(config, renewInterval, margin, callTimeout);
    }

    /** A short interval leaves a stalled store more time to recover, but it must not be below the call timeout. */
    private Duration renewInterval(long validityMillis) {
        boolean isTimeoutFixed = explicitKeys.contains(CALL_TIMEOUT);
        long belowHalfOfValidity = (validityMillis - 1) / 2;
        long limit = Math.min(PREFERRED_MILLIS, belowHalfOfValidity);
        if (ridesThrough()) {
            // The budget must cover one interval and two call timeouts. A derived timeout gets an equal share.
            long budget = rideThroughBudget(validityMillis);
            long share = isTimeoutFixed ? budget - 2 * config.callTimeout().toMillis() : budget / 3;
            limit = Math.min(limit, share);
        }
        var interval = Duration.ofMillis(Math.max(limit, MIN_DERIVED_MILLIS));
        return isTimeoutFixed ? ComparableUtils.max(config.callTimeout(), interval) : interval;
    }

    /** Keeps as much of the default as possible, because a login to a busy server must fit into the call timeout. */
    private Duration callTimeout(long validityMillis, Duration renewInterval) {
        long limit = renewInterval.toMillis();
        if (ridesThrough()) {
            limit = Math.min(limit, (rideThroughBudget(validityMillis) - renewInterval.toMillis()) / 2);
        }
        return preferredOrLess(Math.max(limit, MIN_DERIVED_MILLIS));
    }

    /** Returns the highest {@code renew-interval + 2 * call-timeout} that a ride-through allows, in milliseconds. */
    private static long rideThroughBudget(long validityMillis) {
        return (3 * validityMillis - 1) / 4; // Just below three quarters of the validity period.
    }

    private boolean ridesThrough() {
        return config.databaseOutage() == ElectionConfig.DatabaseOutage.RIDE_THROUGH;
    }

    private static Duration preferredOrLess(long limitMillis) {
        return Duration.ofMillis(Math.min(PREFERRED_MILLIS, limitMillis));
    }

    private static ConfigurationException withAdvice(ConfigurationException rejection, String advice) {
        return new ConfigurationException(rejection.getMessage() + ". " + advice);
    }
}
