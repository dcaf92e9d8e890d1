package io.incumbent.process;

import java.util.Map;

/** The settings with which a leader rides through an outage of either store. */
final class RideThrough {

    static final Map<String, String> SETTINGS = Map.of(
            "INCUMBENT_ELECTION_DATABASE_OUTAGE", "ride-through",
            "INCUMBENT_ELECTION_REDIS_OUTAGE", "ride-through");

    /** Whether the tests were started with {@code make chaos-run OUTAGE=ride-through}. */
    static final boolean ENABLED = "ride-through".equals(System.getProperty("incumbent.chaos.outage"));

    private RideThrough() {}

    static Map<String, String> addIfEnabled(Map<String, String> environment) {
        return ENABLED ? InstanceCluster.withOverrides(environment, SETTINGS) : environment;
    }
}
