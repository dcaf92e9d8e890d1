package io.incumbent.process.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.Document;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * A database with 20 groups, of which three need attention. Real processes create five of them, and the rest are copies
 * of the successful job. Observers use the read-only role from the manual, and cannot reach Redis.
 */
final class ObservedGroups implements AutoCloseable {

    static final String FAILED = "billing";
    static final String OVERDUE = "backup";
    static final String CRASHING = "trader";
    static final Document MANUAL = Document.read(Path.of("docs/operations/monitoring.md"));

    final PostgresServer postgres = PostgresServer.start(Map.of("shared_preload_libraries", "pg_stat_statements"));
    final InstanceCluster cluster;

    private final RedisServer redis = RedisServer.start();
    private final String database = InstanceCluster.migratedDatabase(postgres);

    ObservedGroups() throws IOException {
        cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis));
    }

    /** Runs the jobs and programs, and waits until the groups are in their final states. */
    void populate() throws IOException {
        execute(
                "CREATE ROLE incumbent_observer LOGIN",
                "ALTER ROLE incumbent_observer SET default_transaction_read_only = on",
                MANUAL.blockStartingWith("GRANT SELECT"));
        // A renewal that is half an interval late would degrade the group.
        var rareRenewals = Map.of("INCUMBENT_ELECTION_RENEW_INTERVAL", "30s");
        cluster.run(rareRenewals, "run", "--restart", "--group", CRASHING, "false");
        cluster.run(rareRenewals, "run", "--group", "bot", "sleep", "1000");
        runJob(OVERDUE, "1s", 0);
        runJob(FAILED, "1d", 3);
        runJob("report", "1d", 0);
        copySuccessfulJob(1, 15);
        cluster.awaitRows("SELECT count(*) FROM instances WHERE is_leader", "2");
        cluster.awaitRows("SELECT least(count(*), 3) FROM work_failures", "3");
        cluster.awaitRows(
                "SELECT group_name FROM leadership_jobs WHERE succeeded_at + 2 * expect_every < now()", OVERDUE);
    }

    void runJob(String group, String interval, int exitCode) throws IOException {
        cluster.execute(
                Map.of(),
                exitCode,
                "run",
                "--once",
                "--window=100ms",
                "--group=" + group,
                "--expect-every=" + interval,
                "sh",
                "-c",
                "exit " + exitCode);
    }

    /** Adds the groups "report-N" for the given range of numbers. */
    void copySuccessfulJob(int first, int last) {
        for (var table : List.of("leadership", "leadership_history", "leadership_jobs", "instance_metadata")) {
            execute("""
                    INSERT INTO %1$s SELECT copy.* FROM %1$s original, generate_series(%2$d, %3$d) n,
                           jsonb_populate_record(original, jsonb_build_object(
                               'group_name', 'report-' || n, 'instance', 'cron-' || lpad(n::text, 8, '0'))) copy
                     WHERE original.group_name = 'report'""".formatted(table, first, last));
        }
    }

    /** Stores a signal that was dead-lettered a month ago. */
    void insertOldDeadLetter(String group) {
        var id = UUID.randomUUID();
        execute("""
                INSERT INTO signals (id, group_name, source, key, body_digest, body, received_by)
                VALUES ('%1$s', '%2$s', 'default', '%1$s', sha256('{}'), '{}', 'test');
                INSERT INTO deliveries (signal, group_name, source, status, finished_at)
                VALUES ('%1$s', '%2$s', 'default', 'DEAD', now() - interval '30 days')""".formatted(id, group));
    }

    /** Starts an observer, and waits until it responds on both ports. */
    InstanceProcess observe(Map<String, String> settings) throws IOException {
        var observer = cluster.run(InstanceCluster.withOverrides(observerSettings(), settings), "observe");
        Awaitility.await("the observer responds")
                .atMost(InstanceCluster.START_TIMEOUT)
                .untilAsserted(() -> assertThat(List.of(
                                cluster.client().status(observer.managementPort(), "/q/health/live"),
                                cluster.client().status(observer.httpPort(), "/access")))
                        .as(() -> cluster.log(observer))
                        .containsOnly(200));
        return observer;
    }

    static Map<String, String> observerSettings() {
        return Map.of(
                "INCUMBENT_DATABASE_USERNAME",
                "incumbent_observer",
                "INCUMBENT_REDIS_HOSTS",
                "redis://127.0.0.1:" + Ports.free());
    }

    /** Runs statements as the superuser. */
    void execute(String... statements) {
        PostgresServer.execute(database, statements);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        redis.close();
        postgres.close();
    }
}
