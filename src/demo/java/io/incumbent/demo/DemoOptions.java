package io.incumbent.demo;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The options of the demo, which are read from environment variables.
 *
 * @param instances the number of instances to start
 * @param ttl how long the lease and the term last without a renewal
 * @param duration how long to run once a leader is elected, or empty to run until the demo is stopped
 * @param ports the ports to listen on
 */
record DemoOptions(int instances, Duration ttl, Optional<Duration> duration, DemoPorts ports) {

    /** The maximum number of instances, which keeps the output readable. */
    static final int MAX_INSTANCES = 9;

    private static final int MAX_PORT = 65_000;

    private static final int MAX_SECONDS = 86_400;
    private static final Duration MIN_TTL = Duration.ofSeconds(1);
    private static final Duration MAX_TTL = Duration.ofMinutes(1);
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(9);
    /** A shorter TTL leaves too little time for the standbys to consent. */
    private static final Duration MIN_RIDE_THROUGH_TTL = Duration.ofSeconds(3);

    private static final Pattern NUMBER = Pattern.compile("\\d{1,6}");
    private static final Pattern DURATION = Pattern.compile("(\\d{1,6})(ms|s|m)");

    static DemoOptions from(Map<String, String> environment) throws DemoException {
        return new DemoOptions(
                parseNumber(environment, "INSTANCES", MAX_INSTANCES, 5).orElse(3),
                parseTtl(environment),
                parseNumber(environment, "DEMO_SECONDS", MAX_SECONDS, 30).map(Duration::ofSeconds),
                parseNumber(environment, "FIRST_PORT", MAX_PORT, 20_000)
                        .map(DemoPorts::consecutive)
                        .orElse(DemoPorts.DEFAULT));
    }

    boolean ridesThroughDatabaseOutage() {
        return ttl.compareTo(MIN_RIDE_THROUGH_TTL) >= 0;
    }

    /** Returns how long the demo stops PostgreSQL, which is long enough for the term to expire. */
    Duration outageDuration() {
        return Duration.ofSeconds(ttl.toSeconds() + 6);
    }

    /** Returns the election settings. */
    Map<String, String> electionEnvironment() {
        if (ridesThroughDatabaseOutage()) {
            return Map.of(
                    "INCUMBENT_ELECTION_DATABASE_OUTAGE", "ride-through", "INCUMBENT_ELECTION_TTL", ttl.toString());
        }
        // Incumbent does not derive timings from a TTL this short.
        return Map.of(
                "INCUMBENT_ELECTION_DATABASE_OUTAGE", "step-down",
                "INCUMBENT_ELECTION_TTL", ttl.toString(),
                "INCUMBENT_ELECTION_RENEW_INTERVAL", ttl.dividedBy(3).toString(),
                "INCUMBENT_ELECTION_MARGIN", ttl.dividedBy(9).toString(),
                "INCUMBENT_ELECTION_CALL_TIMEOUT", ttl.dividedBy(3).toString(),
                "INCUMBENT_ELECTION_DRAIN_TIMEOUT", ttl.dividedBy(2).toString(),
                "INCUMBENT_FENCE_LIMIT", ttl.dividedBy(2).toString());
    }

    /** Reads a variable. An empty value counts as unset, because make passes unset variables as empty strings. */
    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private static Optional<Integer> parseNumber(Map<String, String> environment, String name, int max, int example)
            throws DemoException {
        var value = variable(environment, name);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        int number = NUMBER.matcher(value.get()).matches() ? Integer.parseInt(value.get()) : 0;
        if (number < 1 || number > max) {
            throw new DemoException(
                    DemoException.INVALID_OPTION,
                    "%s=%s is invalid. Specify a whole number from 1 to %d, for example %s=%d"
                            .formatted(name, value.get(), max, name, example));
        }
        return Optional.of(number);
    }

    private static Duration parseTtl(Map<String, String> environment) throws DemoException {
        var value = variable(environment, "TTL").orElse(DEFAULT_TTL.toSeconds() + "s");
        var matcher = DURATION.matcher(value);
        if (matcher.matches()) {
            long amount = Long.parseLong(matcher.group(1));
            var ttl = switch (matcher.group(2)) {
                case "ms" -> Duration.ofMillis(amount);
                case "s" -> Duration.ofSeconds(amount);
                default -> Duration.ofMinutes(amount);
            };
            if (ttl.compareTo(MIN_TTL) >= 0 && ttl.compareTo(MAX_TTL) <= 0) {
                return ttl;
            }
        }
        throw new DemoException(
                DemoException.INVALID_OPTION,
                "TTL=%s is invalid. Specify a duration from 1s to 60s with a unit (ms, s or m), for example TTL=3s"
                        .formatted(value));
    }
}
