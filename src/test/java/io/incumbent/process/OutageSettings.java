package io.incumbent.process;

import java.util.Locale;
import java.util.Map;

/** The store outages that the leader of a chaos test rides through. */
public enum OutageSettings {
    /** None, which is Incumbent's default. */
    STEP_DOWN,
    /** Only PostgreSQL outages, as the manual recommends. */
    RECOMMENDED,
    /** Outages of either store. */
    RIDE_THROUGH;

    /** Returns the settings that were selected with {@code make chaos-run OUTAGE=...}, or else the test's default. */
    public static OutageSettings selectedOr(OutageSettings fallback) {
        var name = System.getProperty("incumbent.chaos.outage", fallback.name());
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    public boolean ridesThroughPostgres() {
        return this != STEP_DOWN;
    }

    public Map<String, String> environment() {
        return switch (this) {
            case STEP_DOWN -> Map.of();
            case RECOMMENDED -> Map.of("INCUMBENT_ELECTION_DATABASE_OUTAGE", "ride-through");
            case RIDE_THROUGH -> RECOMMENDED.addTo(Map.of("INCUMBENT_ELECTION_REDIS_OUTAGE", "ride-through"));
        };
    }

    public Map<String, String> addTo(Map<String, String> environment) {
        return InstanceCluster.withOverrides(environment, environment());
    }
}
