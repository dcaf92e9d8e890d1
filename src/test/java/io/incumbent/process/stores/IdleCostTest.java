package io.incumbent.process.stores;

import static io.incumbent.process.StatementLog.Purpose.LOCK_INSPECTION;
import static io.incumbent.process.StatementLog.Purpose.POOL_CHECK;
import static io.incumbent.process.StatementLog.Purpose.RENEWAL;
import static io.incumbent.process.StatementLog.Purpose.ROLLBACK;
import static io.incumbent.process.StatementLog.Purpose.SAMPLE;
import static io.incumbent.process.StatementLog.Purpose.SPLIT_BRAIN_CHECK;
import static io.incumbent.process.StatementLog.Purpose.WORK_SAMPLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.ProcessCpuTime;
import io.incumbent.process.StatementLog;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisCommandLog;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that idle instances with the default timing stay within their budgets for Redis commands, SQL statements and
 * CPU time.
 */
@NeedsProcesses
@Extended
class IdleCostTest {

    private static final int RENEWALS_TO_MEASURE = 8;
    private static final Duration RENEW_INTERVAL = Duration.ofSeconds(3);

    /** Jitter shortens each renew interval by up to 10%. */
    private static final Duration MIN_RENEW_INTERVAL = RENEW_INTERVAL.minus(RENEW_INTERVAL.dividedBy(10));

    /** Each renewal runs one statement to renew or read the term, and one to poll for operator commands. */
    private static final int STATEMENTS_PER_RENEWAL = 2;

    /** The locks are inspected once per renew interval, with one statement for the settings and one query. */
    private static final int STATEMENTS_PER_INSPECTION = 2;

    /**
     * The interval between instance heartbeats. Each heartbeat runs two statements, because it also warms up the claim
     * statement.
     */
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(10);

    /** The CPU limit for an idle instance, chosen to catch a busy loop. Typical usage is about 1%. */
    private static final double MAX_CPU_PERCENT = 15.0;

    /** The default of {@code incumbent.dispatch.poll-interval}. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /** The statement budget for one queue poll: the fence check, the claim, and the query for the next due time. */
    private static final int MAX_STATEMENTS_PER_POLL = 16;

    /** How often an instance samples the failures of the work, and the leader also its queue. */
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(5);

    /** The statement budget for one sample on the leader, including transaction setup and commit. */
    private static final int MAX_STATEMENTS_PER_SAMPLE = 8;

    @Test
    void idleInstancesStayWithinResourceBudgets(@TempDir Path directory) throws IOException {
        var settings = Map.of(
                "logging_collector", "on",
                "log_directory", directory.toString(),
                "log_filename", "sql",
                "log_statement", "all",
                "log_line_prefix", "%a/");
        try (var postgres = PostgresServer.start(settings);
                var redis = RedisServer.start();
                var redisLog = RedisCommandLog.of(redis);
                var cluster =
                        InstanceCluster.of(InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis))) {
            var database = Map.of("INCUMBENT_DATABASE_URL", postgres.url() + "?ApplicationName=");
            cluster.start(namedInstanceSettings(database, "one"));
            cluster.start(namedInstanceSettings(database, "two"));
            var leader = cluster.awaitLeader();
            var standby = cluster.others(leader).getFirst();
            cluster.start(namedInstanceSettings(database, "zero")); // A second standby, whose ID sorts last.
            var dispatcher = startIdleDispatcher(cluster, database);
            assertWithinBudgets(
                    cluster, leader, standby, dispatcher, redisLog, new StatementLog(directory.resolve("sql")));
        }
    }

    private static Map<String, String> namedInstanceSettings(Map<String, String> database, String name) {
        return InstanceCluster.withOverrides(
                InstanceCluster.STALL_TOLERANT_TIMINGS,
                Map.of(
                        "INCUMBENT_INSTANCE_NAME",
                        name,
                        "INCUMBENT_DATABASE_URL",
                        database.get("INCUMBENT_DATABASE_URL") + name));
    }

    /** Starts the leader of a separate election group, configured with a delivery target and an empty queue. */
    private static InstanceProcess startIdleDispatcher(InstanceCluster cluster, Map<String, String> database)
            throws IOException {
        return cluster.run(InstanceCluster.withOverrides(
                namedInstanceSettings(database, "three"),
                Map.of(
                        "INCUMBENT_ELECTION_GROUP",
                        "apart",
                        "INCUMBENT_DISPATCH_URL",
                        "http://127.0.0.1:" + Ports.free() + "/")));
    }

    private static void assertWithinBudgets(
            InstanceCluster cluster,
            InstanceProcess leader,
            InstanceProcess standby,
            InstanceProcess dispatcher,
            RedisCommandLog redisLog,
            StatementLog statements) {
        var leaderId = cluster.view(leader).orElseThrow().instance();
        var standbyId = cluster.view(standby).orElseThrow().instance();
        // Let startup activity finish: JIT compilation, registration and the first heartbeats.
        cluster.awaitLeadership(dispatcher);
        cluster.awaitRenewals(dispatcher, 2);

        // Every count is taken within the measured time, so that a stall can only increase the budgets.
        var leaderCpu = new ProcessCpuTime(leader.pid());
        redisLog.reset();
        var leaderSql = new StatementCounter(statements, nameOf(leaderId));
        var standbySql = new StatementCounter(statements, nameOf(standbyId));
        var secondStandbySql = new StatementCounter(statements, "zero");
        var dispatcherSql = new StatementCounter(statements, "three");
        var standbyCpu = new ProcessCpuTime(standby.pid());
        var dispatcherCpu = new ProcessCpuTime(dispatcher.pid());
        Awaitility.await("lease renewals")
                .atMost(RENEW_INTERVAL.multipliedBy(RENEWALS_TO_MEASURE * 10L))
                .until(() -> redisLog.scriptCallCount(leaderId) >= RENEWALS_TO_MEASURE);
        long leaderCommands = redisLog.scriptCallCount(leaderId);
        long standbyCommands = redisLog.scriptCallCount(standbyId);
        long leaseReads = redisLog.leaseReadCount();
        long leaderStatements = leaderSql.of(RENEWAL);
        long leaderSamples = leaderSql.of(SAMPLE);
        long standbyStatements = standbySql.of(RENEWAL);
        var sampleTransactions = List.of(leaderSql.of(ROLLBACK), standbySql.of(ROLLBACK));
        var workSamples = List.of(leaderSql.of(WORK_SAMPLE), standbySql.of(WORK_SAMPLE));
        var inspections = List.of(leaderSql.of(LOCK_INSPECTION), standbySql.of(LOCK_INSPECTION));
        long secondStandbyInspections = secondStandbySql.of(LOCK_INSPECTION);
        long dispatcherStatements = dispatcherSql.all();
        var elapsed = leaderCpu.elapsed();
        var cpuPercentages = List.of(leaderCpu.percent(), standbyCpu.percent(), dispatcherCpu.percent());

        System.out.printf("cost over %.1f s%n", elapsed.toMillis() / 1000.0);
        System.out.printf("  leader:   %d commands, %s%n", leaderCommands, leaderSql);
        System.out.printf("  standby:  %d commands, %s%n", standbyCommands, standbySql);
        System.out.printf("  leader polling an empty queue: %d statements%n", dispatcherStatements);
        System.out.printf("  percent of a core, in that order: %s%n", cpuPercentages);
        System.out.printf(
                "  split-brain checks (all instances): %d commands; other commands: %s%n",
                leaseReads, redisLog.nonScriptCommands());

        // A period contains one more event than whole intervals, and a late event can fall into it from before.
        long renewals = elapsed.dividedBy(MIN_RENEW_INTERVAL);
        long maxRenewals = renewals + 2;
        long maxSamples = elapsed.dividedBy(SAMPLE_INTERVAL) + 2;
        long maxStatements = STATEMENTS_PER_RENEWAL * maxRenewals + 2 * (elapsed.dividedBy(HEARTBEAT_INTERVAL) + 1);
        assertThat(leaderCommands).isLessThanOrEqualTo(maxRenewals);
        assertThat(leaderStatements).isBetween(RENEWALS_TO_MEASURE - 1L, maxStatements);
        assertThat(leaderSamples).isBetween(1L, 2 * maxSamples);
        assertThat(sampleTransactions).allSatisfy(count -> assertThat(count).isBetween(1L, maxSamples));
        assertThat(workSamples).allSatisfy(count -> assertThat(count).isBetween(1L, maxSamples));
        // An inspection that meets a transaction in progress is followed by an earlier one.
        assertThat(inspections).allSatisfy(count -> assertThat(count).isBetween(1L, 2 * maxRenewals));
        // A second standby inspects only until its first poll, and when a renewal is late.
        assertThat(secondStandbyInspections).isLessThan(RENEWALS_TO_MEASURE / 2);
        assertThat(standbySql.of(SAMPLE)).isZero();
        assertThat(standbyCommands).isBetween(1L, maxRenewals);
        // The standby reads the term after each rejected bid.
        assertThat(standbyStatements).isBetween(1L, maxStatements);
        assertThat(leaseReads).isLessThanOrEqualTo(4 * (renewals / 10 + 1));
        // Two concurrent calls can cause each of the four instances to open one additional connection.
        assertThat(redisLog.nonScriptCommands())
                .hasSizeLessThanOrEqualTo(4)
                .allSatisfy(command -> assertThat(command).contains("\"hello\""));
        assertThat(cpuPercentages).allMatch(percent -> percent < MAX_CPU_PERCENT);
        assertThat(dispatcherStatements)
                .isLessThan((STATEMENTS_PER_RENEWAL + STATEMENTS_PER_INSPECTION) * renewals
                        + (elapsed.dividedBy(POLL_INTERVAL) + 2)
                                * (MAX_STATEMENTS_PER_POLL + MAX_STATEMENTS_PER_SAMPLE));
    }

    /** Returns the instance ID without its random suffix. */
    private static String nameOf(String instance) {
        return instance.substring(0, instance.lastIndexOf('-'));
    }

    /** Counts the statements that an application has executed since the counter was created. */
    private static final class StatementCounter {

        private final StatementLog log;
        private final String application;
        private final Map<StatementLog.Purpose, Long> baseline = new EnumMap<>(StatementLog.Purpose.class);

        StatementCounter(StatementLog log, String application) {
            this.log = log;
            this.application = application;
            for (var purpose : StatementLog.Purpose.values()) {
                baseline.put(purpose, log.count(application, purpose));
            }
        }

        long of(StatementLog.Purpose purpose) {
            return log.count(application, purpose) - baseline.getOrDefault(purpose, 0L);
        }

        long all() {
            return Arrays.stream(StatementLog.Purpose.values())
                    .mapToLong(this::of)
                    .sum();
        }

        @Override
        public String toString() {
            return "%d statements (split-brain check %d, idle pool %d, queue %d)"
                    .formatted(of(RENEWAL), of(SPLIT_BRAIN_CHECK), of(POOL_CHECK), of(SAMPLE));
        }
    }
}
