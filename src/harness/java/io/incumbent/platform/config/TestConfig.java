package io.incumbent.platform.config;

import io.incumbent.election.wiring.ElectionConfig;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Builds configuration mappings from key-value pairs, the same way the application does. */
public final class TestConfig {

    /** The election group of a test that names none. */
    public static final String GROUP = "default";

    /** Mappings are immutable, and building one searches the class path. */
    private static final Map<List<Object>, Object> MAPPINGS = new ConcurrentHashMap<>();

    /** A one-second TTL. A busy machine can end such a term at any time, so the test must tolerate that. */
    public static final Map<String, String> QUICK = Map.of(
            "incumbent.election.ttl", "1s",
            "incumbent.election.renew-interval", "300ms",
            "incumbent.election.margin", "100ms",
            "incumbent.election.call-timeout", "300ms",
            "incumbent.election.drain-timeout", "500ms",
            "incumbent.log.leadership-level", "INFO");

    /** Timings under which leadership cannot lapse, because the TTL is longer than any wait in a test. */
    public static final Map<String, String> STABLE = Map.of(
            "incumbent.election.ttl", "10m",
            "incumbent.election.renew-interval", "5s",
            "incumbent.election.call-timeout", "5s");

    /** Like {@link #STABLE}, for tests that wait for renewals, polls or call timeouts. Any single call may time out. */
    public static final Map<String, String> STABLE_AND_FREQUENT =
            merged(STABLE, Map.of("incumbent.election.renew-interval", "1s", "incumbent.election.call-timeout", "1s"));

    /** No renewal or poll is due during a test, so any reaction of an instance must have another cause. */
    public static final Map<String, String> WITHOUT_RENEWALS =
            merged(STABLE, Map.of("incumbent.election.renew-interval", "4m", "incumbent.election.call-timeout", "30s"));

    /** The default production timings, for overriding {@link #QUICK}. */
    public static final Map<String, String> DEFAULT = defaults();

    private TestConfig() {}

    private static Map<String, String> defaults() {
        var election = of(ElectionConfig.class, Map.of());
        return Map.of(
                "incumbent.election.ttl", election.ttl().toString(),
                "incumbent.election.renew-interval", election.renewInterval().toString(),
                "incumbent.election.margin", election.margin().toString(),
                "incumbent.election.call-timeout", election.callTimeout().toString(),
                "incumbent.election.drain-timeout", election.drainTimeout().toString());
    }

    public static <T> T of(Class<T> mapping, Map<String, String> values) {
        return mapping.cast(MAPPINGS.computeIfAbsent(
                List.of(mapping, new HashMap<>(values)),
                _ -> config(mapping, values).getConfigMapping(mapping)));
    }

    private static SmallRyeConfig config(Class<?> mapping, Map<String, String> values) {
        return new SmallRyeConfigBuilder()
                .withMapping(mapping)
                .addDiscoveredConverters()
                .withMappingIgnore("**")
                .withDefaultValues(merged(Map.of("incumbent.election.group", GROUP), values))
                .build();
    }

    @SafeVarargs
    public static Map<String, String> merged(Map<String, String>... maps) {
        var merged = new HashMap<String, String>();
        for (var map : maps) {
            merged.putAll(map);
        }
        return merged;
    }
}
