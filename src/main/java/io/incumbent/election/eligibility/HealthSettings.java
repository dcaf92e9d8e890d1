package io.incumbent.election.eligibility;

import io.incumbent.election.work.HealthPolicy;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.probe.HealthUrlProbe;
import io.incumbent.platform.probe.Probe;
import io.incumbent.platform.probe.ProgramProbes;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the health check of the work consists of, and how often it runs.
 *
 * @param probes the configured probes. The program of {@code incumbent run} can have one of each kind, whereas an
 *     application that also runs on standbys has only a liveness probe.
 */
public record HealthSettings(Map<Probe.Kind, Probe> probes, HealthPolicy policy) {

    private static final Duration MIN_DURATION = Duration.ofMillis(100);
    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final int MAX_FAILURE_THRESHOLD = 1_000;

    /** Returns the settings, or empty if there is no probe. A program's liveness probe overrides the health URL. */
    public static Optional<HealthSettings> of(
            ApplicationConfig config, Duration renewInterval, Optional<ProgramProbes> program, Vertx vertx) {
        validate(config);
        var timeout = config.healthTimeout().orElse(renewInterval);
        var probes = new EnumMap<Probe.Kind, Probe>(Probe.Kind.class);
        program.ifPresent(it -> probes.putAll(it.create(timeout)));
        config.healthUrl()
                .ifPresent(url ->
                        probes.computeIfAbsent(Probe.Kind.LIVENESS, _ -> new HealthUrlProbe(vertx, url, timeout)));
        var policy = new HealthPolicy(
                config.healthInterval().orElse(renewInterval),
                config.healthFailureThreshold(),
                /* checksProgram= */ program.isPresent(),
                config.startTimeout());
        return probes.isEmpty() ? Optional.empty() : Optional.of(new HealthSettings(probes, policy));
    }

    /** Returns the probe of the given kind. A probe that is not configured passes. */
    public Probe probe(Probe.Kind kind) {
        return probes.getOrDefault(kind, () -> Probe.PASSED);
    }

    private static void validate(ApplicationConfig config) {
        config.healthInterval().ifPresent(value -> validate("health-interval", value, Duration.ofSeconds(3)));
        config.healthTimeout().ifPresent(value -> validate("health-timeout", value, Duration.ofSeconds(3)));
        validate("start-timeout", config.startTimeout(), Duration.ofMinutes(5));
        ConfigRules.requireBetween(
                "incumbent.application.health-failure-threshold",
                config.healthFailureThreshold(),
                1,
                MAX_FAILURE_THRESHOLD,
                /* example= */ 3);
    }

    private static void validate(String name, Duration value, Duration example) {
        ConfigRules.requireBetween("incumbent.application." + name, value, MIN_DURATION, MAX_DURATION, example);
    }
}
