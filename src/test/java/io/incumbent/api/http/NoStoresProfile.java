package io.incumbent.api.http;

import io.incumbent.api.intake.StubIntake;
import io.incumbent.api.jobs.TestJobService;
import io.incumbent.api.operator.TestOperatorService;
import io.incumbent.api.queue.TestQueue;
import io.incumbent.api.queue.TestQueueOperations;
import io.incumbent.api.status.TestLeadershipQueries;
import io.incumbent.election.TestLeadership;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Runs only the HTTP layer. Its collaborators are test doubles, so a test can set up any state without PostgreSQL or
 * Redis. The doubles are enabled through a profile so that all other tests get the real beans.
 */
public class NoStoresProfile implements QuarkusTestProfile {

    private static final String OPERATORS_FILE = "src/test/resources/operators.txt";

    /** The number of worker threads, which is small enough for a test to occupy all of them. */
    public static final int WORKER_THREADS = 4;

    @Override
    public Set<Class<?>> getEnabledAlternatives() {
        return Set.of(
                TestLeadership.class,
                TestHealth.class,
                TestLeadershipQueries.class,
                TestQueue.class,
                TestQueueOperations.class,
                TestOperatorService.class,
                TestJobService.class,
                StubIntake.class,
                ElectionProducer.class);
    }

    @Override
    public Map<String, String> getConfigOverrides() {
        var settings = new HashMap<>(poolDefaults());
        settings.put("incumbent.election.group", TestConfig.GROUP);
        settings.putAll(Map.of(
                // Exclude the production beans, which would otherwise start lease renewals and migrations.
                "quarkus.arc.exclude-types",
                String.join(
                        ",",
                        "io.incumbent.api.operator.PostgresOperatorService",
                        "io.incumbent.api.operator.DatabaseOnlyOperator",
                        "io.incumbent.webhook.operations.PostgresQueueOperations",
                        "io.incumbent.app.command.*",
                        "io.incumbent.app.ProxiedWork",
                        "io.incumbent.proxy.ProxyBeans",
                        "io.incumbent.proxy.ProxyService",
                        "io.incumbent.app.ServiceLifecycle",
                        "io.incumbent.api.observer.**",
                        "io.incumbent.api.jobs.PostgresJobService",
                        "io.incumbent.check.**",
                        "io.incumbent.election.wiring.**",
                        "io.incumbent.election.monitoring.LeadershipLogConfig",
                        "io.incumbent.election.history.HistoryRetentionJob",
                        "io.incumbent.metrics.FailoverMeters",
                        "io.incumbent.metrics.Sampler",
                        "io.incumbent.run.ProgramService",
                        "io.incumbent.election.eligibility.**",
                        "io.incumbent.election.history.HistoryRetention",
                        "io.incumbent.election.fence.**",
                        "io.incumbent.election.postgres.**",
                        "io.incumbent.election.redis.**",
                        "io.incumbent.platform.database.**",
                        "io.incumbent.webhook.dispatch.DispatchService",
                        "io.incumbent.webhook.dispatch.queue.ClaimTransactions",
                        "io.incumbent.webhook.dispatch.queue.ExpiredSignals",
                        "io.incumbent.webhook.dispatch.queue.LowWaterMarks",
                        "io.incumbent.webhook.dispatch.queue.MemoryLimitedClaims",
                        "io.incumbent.webhook.dispatch.queue.PostgresClaimStore",
                        "io.incumbent.webhook.search.PostgresSignalSearch",
                        "io.incumbent.webhook.search.SignalScan",
                        "io.incumbent.webhook.dispatch.queue.QueueMaintenance",
                        "io.incumbent.election.routing.Routing",
                        "io.incumbent.election.routing.AdoptionCheck",
                        "io.incumbent.election.routing.KubernetesWriters",
                        "io.incumbent.platform.database.query.QueryRunner",
                        "io.incumbent.election.history.PostgresLeadershipQueries",
                        "io.incumbent.webhook.query.PostgresSignalQueries",
                        "io.incumbent.webhook.intake.write.BodyKeyUses",
                        "io.incumbent.webhook.intake.write.IdempotentInsert",
                        "io.incumbent.webhook.intake.write.BatchTransaction",
                        "io.incumbent.webhook.intake.write.ArrivalOrder",
                        "io.incumbent.webhook.intake.write.DatabaseClock",
                        "io.incumbent.webhook.intake.write.RecoveryDelay",
                        "io.incumbent.webhook.intake.resend.*",
                        "io.incumbent.webhook.intake.rejection.RejectionTotals",
                        "io.incumbent.webhook.retention.*",
                        "io.incumbent.webhook.intake.write.Confirmations",
                        "io.incumbent.webhook.intake.write.LateSignals",
                        "io.incumbent.webhook.intake.write.PlainInsert",
                        "io.incumbent.webhook.intake.pipeline.SignalRouter",
                        "io.incumbent.webhook.intake.schedule.ScheduledSignals",
                        "io.incumbent.webhook.intake.schedule.ScheduledSignalsLoop",
                        "io.incumbent.schedule.RunRetention",
                        "io.incumbent.run.cron.CronBeans",
                        "io.incumbent.webhook.intake.buffer.BufferedIntake",
                        "io.incumbent.webhook.intake.buffer.BufferFlusher",
                        "io.incumbent.webhook.intake.pipeline.IntakePipeline",
                        "io.incumbent.webhook.intake.SignalsSettings",
                        "io.incumbent.webhook.intake.write.SignalWriter"),
                "incumbent.signals.max-body",
                "1M",
                "incumbent.access.operators-file",
                OPERATORS_FILE,
                // Keeps the tests of stalled clients short.
                "quarkus.http.read-timeout",
                "1s",
                "incumbent.test.hang",
                "true",
                "quarkus.thread-pool.max-threads",
                String.valueOf(WORKER_THREADS)));
        return settings;
    }

    /**
     * Returns the connection pool defaults. This profile excludes {@link PoolConfig}, but the datasource settings still
     * refer to its keys.
     */
    private static Map<String, String> poolDefaults() {
        var defaults = new HashMap<String, String>();
        ConfigMappings.getProperties(ConfigClass.configClass(PoolConfig.class))
                .forEach((key, property) -> defaults.put(key, property.getDefaultValue()));
        return defaults;
    }

    /** Provides the election settings and the clock in place of the excluded producers. */
    @Alternative
    @ApplicationScoped
    public static class ElectionProducer {
        @Produces
        @Alternative
        @Singleton
        LeadershipNotifier notifier() {
            return new LeadershipNotifier();
        }

        @Produces
        @Alternative
        @Singleton
        SplitBrainLog splitBrains(MeterRegistry meters) {
            return new SplitBrainLog(meters, LeaseStoreType.REDIS);
        }

        @Produces
        @Alternative
        @Singleton
        Timing timing() {
            return new Timing(
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(2),
                    Timing.RedisOutage.STEP_DOWN);
        }

        @Produces
        @Alternative
        @Singleton
        InstanceIdentity identity() {
            return Identities.registered(TestConfig.GROUP, "web-0", "web-0", "1.2.3");
        }

        @Produces
        @Alternative
        @Singleton
        RunMode runMode() {
            return RunMode.SERVE;
        }

        @Produces
        @Alternative
        @Singleton
        LeaseStoreType leaseStoreType() {
            return LeaseStoreType.REDIS;
        }

        @Produces
        @Alternative
        @Singleton
        Ticker ticker() {
            return System::nanoTime;
        }

        @Produces
        @Alternative
        @Singleton
        WorkMonitor work(Ticker ticker) {
            return new Eligibility(ticker, _ -> {}, true).work();
        }
    }
}
