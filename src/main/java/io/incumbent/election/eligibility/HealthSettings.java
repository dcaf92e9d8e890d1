package io.incumbent.election.eligibility;

import io.incumbent.election.ProgramProbe;
import io.incumbent.election.work.HealthPolicy;
import io.incumbent.platform.config.ConfigRules;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Validates the settings of the health check, and applies their defaults. */
public record HealthSettings(ApplicationConfig config, Duration renewInterval) {

    private static final Duration MIN_DURATION = Duration.ofMillis(100);
    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final int MAX_FAILURE_THRESHOLD = 1_000;

    public HealthSettings {
        config.healthInterval().ifPresent(value -> validate("health-interval", value, Duration.ofSeconds(3)));
        config.healthTimeout().ifPresent(value -> validate("health-timeout", value, Duration.ofSeconds(3)));
        validate("start-timeout", config.startTimeout(), Duration.ofMinutes(5));
        ConfigRules.requireBetween(
                "incumbent.application.health-failure-threshold",
                config.healthFailureThreshold(),
                1,
                MAX_FAILURE_THRESHOLD,
                3);
    }

    private static void validate(String name, Duration value, Duration example) {
        ConfigRules.requireBetween("incumbent.application." + name, value, MIN_DURATION, MAX_DURATION, example);
    }

    public Optional<ApplicationProbe> urlProbe(Vertx vertx) {
        return config.healthUrl().map(url -> new ApplicationProbe(vertx, url, timeout()));
    }

    /** Returns the configured check, if any. The command line takes precedence over a URL. */
    public Optional<HealthCheck> check(Optional<ProgramProbe> program, Vertx vertx) {
        var policy = new HealthPolicy(
                config.healthInterval().orElse(renewInterval),
                config.healthFailureThreshold(),
                program.map(_ -> config.startTimeout()));
        var probes = new EnumMap<ProgramProbe.Kind, Callable<Optional<String>>>(ProgramProbe.Kind.class);
        program.ifPresent(it -> probes.putAll(it.checks(timeout())));
        if (!probes.containsKey(ProgramProbe.Kind.LIVENESS)) {
            urlProbe(vertx).ifPresent(probe -> probes.put(ProgramProbe.Kind.LIVENESS, probe));
        }
        var delays = program.map(ProgramProbe::initialDelays).orElse(Map.of());
        return probes.isEmpty() ? Optional.empty() : Optional.of(new HealthCheck(probes, delays, policy));
    }

    private Duration timeout() {
        return config.healthTimeout().orElse(renewInterval);
    }
}
