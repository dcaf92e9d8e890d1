package io.incumbent.metrics;

import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.Application;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.platform.database.connection.PoolStates;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.platform.logging.LogQueue;
import io.incumbent.platform.logging.OutageLog.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Gauges for the state of this instance. Each scrape reads them from memory. */
@Singleton
@Startup // Registers the gauges before the first scrape.
class StateMeters {
    private static final double NANOS_PER_SECOND = 1e9;

    private final MeterRegistry registry;
    private final Leadership leadership;

    StateMeters(
            MeterRegistry registry,
            Leadership leadership,
            DatabaseReadiness database,
            PoolStates pools,
            ElectionConfig election,
            Timing timing,
            @ConfigProperty(name = "quarkus.application.version") String version) {
        this.registry = registry;
        this.leadership = leadership;
        booleanGauge("incumbent.leader", state -> Optional.of(state.role() == PublicRole.LEADER));
        booleanGauge("incumbent.paused", state -> Optional.of(state.pause().isPresent()));
        booleanGauge(
                "incumbent.application.healthy", state -> state.application().map(Application::healthy));
        if (election.leaseStore() == LeaseStoreType.REDIS) {
            reachableGauge("redis", state -> state.stores().redis());
        }
        reachableGauge("postgres", state -> state.stores().postgresql());
        for (var role : PublicRole.values()) {
            booleanGauge("incumbent.role", state -> Optional.of(state.role() == role), "role", role.code());
        }
        for (var databaseState : DatabaseState.values()) {
            booleanGauge(
                    "incumbent.database.state",
                    _ -> Optional.of(database.status().state() == databaseState),
                    "state",
                    databaseState.code());
        }
        gauge("incumbent.term", state -> state.term().map(Term::number).orElse(0L));
        gauge("incumbent.trust", state -> state.trustedFor().toNanos() / NANOS_PER_SECOND);
        gauge(
                "incumbent.failover.worst.case",
                state -> state.worstCaseFailover().toNanos() / NANOS_PER_SECOND);
        // Alert rules use these two gauges as thresholds, so that they do not have to repeat the configuration.
        gauge("incumbent.ttl", _ -> timing.ttl().toNanos() / NANOS_PER_SECOND);
        gauge("incumbent.trust.limit", _ -> timing.trust().toNanos() / NANOS_PER_SECOND);
        gauge("incumbent.connections.own", _ -> pools.maxConnections());
        var javaVersion = String.valueOf(Runtime.version().feature());
        gauge("incumbent.build.info", _ -> 1, "version", version, "java", javaVersion);
        registry.more().counter("incumbent.log.dropped", Tags.empty(), this, _ -> LogQueue.droppedCount());
    }

    private void gauge(String name, ToDoubleFunction<LeadershipState> value, String... tags) {
        registry.gauge(name, Tags.of(tags), leadership, source -> value.applyAsDouble(source.state()));
    }

    private void reachableGauge(String store, Function<LeadershipState, Optional<Status>> status) {
        booleanGauge("incumbent.store.reachable", state -> status.apply(state).map(Status::reachable), "store", store);
    }

    /** Registers a gauge that reports 1 for true, 0 for false, and NaN while the value is unknown. */
    private void booleanGauge(String name, Function<LeadershipState, Optional<Boolean>> value, String... tags) {
        gauge(
                name,
                state -> value.apply(state).map(enabled -> enabled ? 1.0 : 0.0).orElse(Double.NaN),
                tags);
    }
}
