package io.incumbent.metrics;

import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.loop.SplitBrainLog.Comparison;
import io.incumbent.election.postgres.InstanceHeartbeatConfig;
import io.incumbent.election.routing.InstanceHealth;
import io.incumbent.election.store.SyncMeters;
import io.incumbent.election.store.SyncMeters.Store;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.webhook.dispatch.queue.DeadSignals;
import io.incumbent.webhook.intake.SignalsConfig;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Builds the response of {@code /coordinator/metrics} from this instance's in-memory state and counters. This class is
 * thread-safe.
 */
@Singleton
public class MetricsSnapshots {

    private final Leadership leadership;
    private final InstanceHealth health;
    private final DatabaseReadiness database;
    private final SyncMeters syncMeters;
    private final SplitBrainLog splitBrainLog;
    private final DeadSignals deadSignals;
    private final SampleMeters samples;
    private final MeterRegistry registry;
    private final InstanceHeartbeatConfig heartbeatConfig;
    private final SignalsConfig signalsConfig;

    MetricsSnapshots(
            Leadership leadership,
            InstanceHealth health,
            DatabaseReadiness database,
            SyncMeters syncMeters,
            SplitBrainLog splitBrainLog,
            DeadSignals deadSignals,
            SampleMeters samples,
            MeterRegistry registry,
            InstanceHeartbeatConfig heartbeatConfig,
            SignalsConfig signalsConfig) {
        this.leadership = leadership;
        this.health = health;
        this.database = database;
        this.syncMeters = syncMeters;
        this.splitBrainLog = splitBrainLog;
        this.deadSignals = deadSignals;
        this.samples = samples;
        this.registry = registry;
        this.heartbeatConfig = heartbeatConfig;
        this.signalsConfig = signalsConfig;
    }

    /**
     * Reads each source only once, so that the values derived from it are consistent. Clients compute the end of
     * leadership validity as {@code asOf + trustedForMillis}. The clock is read before the state, so that this sum
     * never overestimates the validity period.
     */
    public JsonObject capture() {
        var asOf = Instant.now();
        var state = leadership.state();
        var comparison = splitBrainLog.lastComparison();
        var json = new JsonObject()
                .put("asOf", asOf)
                .put("group", state.group())
                .put("thisInstance", state.instance())
                .put("isLeader", state.term().isPresent())
                .put("role", state.role())
                .put("term", state.term())
                .put("trustedForMillis", state.trustedFor().toMillis())
                .put("heartbeatRunning", health.isAlive() && health.isStarted())
                .put("lastHeartbeat", syncMeters.lastHeartbeatAt())
                .put("signOfLifeEveryMillis", heartbeatConfig.heartbeatInterval())
                .put("followerPolicy", signalsConfig.standbyPolicy().name().toLowerCase(Locale.ROOT))
                .put("leadershipChanges", leadershipChanges())
                .put("splitBrains", splitBrainLog.count())
                .put("currentLeaderRedis", comparison.flatMap(Comparison::redis))
                .put("currentLeaderDb", comparison.flatMap(Comparison::postgres))
                .put("leadersComparedAt", comparison.map(Comparison::at));
        syncMeters.reportTotals(Store.POSTGRES, (name, value) -> json.put("dbSync" + name, value));
        syncMeters.reportTotals(Store.REDIS, (name, value) -> json.put("redisSync" + name, value));
        return json.put("databaseState", database.status().state().name())
                .put(
                        "signalsGivenUp",
                        deadSignals.summary().map(DeadSignals.Summary::count).orElse(0L))
                .put("queue", queueSample(state));
    }

    /** A former leader still has its last sample for a short time, so this checks the term as well. */
    private Optional<JsonObject> queueSample(LeadershipState state) {
        if (state.term().isEmpty()) {
            return Optional.empty();
        }
        return samples.currentSample().map(sample -> JsonObject.mapFrom(sample.queue()));
    }

    private long leadershipChanges() {
        return (long) registry.find("incumbent.leadership.changes").counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }
}
