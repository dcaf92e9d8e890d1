package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code incumbent run --once} with real processes, at a log level that shows only notices and errors. */
@NeedsProcesses
@Extended
@EnabledOnOs(OS.LINUX)
class CronJobTest {

    private static final Map<String, String> QUIET = Map.of("QUARKUS_LOG_CONSOLE_LEVEL", "ERROR");
    private static final String HANGING_JOB = "echo started; exec sleep 9999";

    private static final String EXPIRED_TERM = """
            INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                            lost_at, lost_reason)
            VALUES ('%s', 0, 'x/1', 'x', 'h', '2000-01-01', 'elected', '2000-01-01', 'exited')
            """;

    private static RedisServer redis;

    private final PostgresServer postgres = PostgresServer.shared();
    private final String database = InstanceCluster.migratedDatabase(postgres);

    @BeforeAll
    static void startRedis() {
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopRedis() {
        redis.close();
    }

    private static InstanceProcess job(InstanceCluster cluster, String window, String script) throws IOException {
        return cluster.run(QUIET, "run", "--once", "--window", window, "--", "sh", "-c", script);
    }

    @Test
    void skipsAreQuietOnlyForTheSameRunAndSigtermKeepsItsExitCode() throws Exception {
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            var running = job(cluster, "1h", HANGING_JOB);
            running.awaitLog("started");

            var otherHost = InstanceCluster.withOverrides(QUIET, Map.of("INCUMBENT_ELECTION_HOSTNAME", "other"));
            var duplicate = cluster.run(otherHost, "run", "--once", "--window=1h", "sh", "-c", HANGING_JOB);
            var nextTick = job(cluster, "100ms", HANGING_JOB);

            assertThat(List.of(duplicate.awaitExit(), nextTick.awaitExit())).containsOnly(75);
            assertThat(cluster.log(duplicate)).isEmpty();
            assertThat(cluster.log(nextTick)).contains("--timeout").hasLineCount(1);

            cluster.awaitRows("SELECT skipped_runs FROM leadership_jobs", "1");

            running.stop();

            assertThat(running.awaitExit()).isEqualTo(143);
            assertThat(cluster.log(running)).contains(cluster.group());
        }
    }

    /** All pods have the same hostname, as a restarted container has. */
    @Test
    void podExitsWithZeroOnlyOnceItsRunHasSucceeded(@TempDir Path directory) throws Exception {
        var done = directory.resolve("done");
        var script = "echo command ran; until test -e %s; do sleep 0.1; done".formatted(done);
        var job = "--kubernetes-job=report-%d/0f".formatted(Instant.now().getEpochSecond() / 60 - 90);
        String[] pod = {"run", "--once", job, "sh", "-c", script};
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            var running = cluster.run(QUIET, pod);
            running.awaitLog("command ran");
            var evicted = cluster.run(Map.of(), pod);
            var waiting = cluster.run(Map.of(), pod);
            evicted.awaitLog("standing by");
            waiting.awaitLog("standing by");

            evicted.stop();
            assertThat(evicted.awaitExit()).isEqualTo(143);
            Files.createFile(done);

            assertThat(List.of(running.awaitExit(), waiting.awaitExit())).containsOnly(0);
            assertThat(cluster.log(waiting)).doesNotContain("command ran");
        }
    }

    /** The term from long ago shows that a job also applies the history retention. */
    @Test
    void timeoutStopsTheJobAndOnlyItsTermEndsAsExited() throws Exception {
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {

            PostgresServer.execute(database, EXPIRED_TERM.formatted(cluster.group()));
            var slow = cluster.run(QUIET, "run", "--once", "--window=30s", "--timeout", "200ms", "--", "sleep", "9999");
            assertThat(slow.awaitExit()).as(() -> cluster.log(slow)).isEqualTo(124);
            assertThat(cluster.log(slow)).contains("--timeout").hasLineCount(1);

            var other = job(cluster, "1h", "echo started");

            assertThat(other.awaitExit()).isEqualTo(75);
            assertThat(cluster.log(other)).contains("--group").hasLineCount(1);
            assertThat(LeadershipStoreFixture.at(database)
                            .rows("SELECT concat_ws(' ', lost_reason, run_outcome, run_exit_code)"
                                    + " FROM leadership_history WHERE lost_reason <> 'unverified'" + " ORDER BY term"))
                    .containsExactly("exited timed_out 124", "shutdown");
        }
    }

    @Test
    void jobThatAnOutageInterruptsIsNotStartedAgain() throws Exception {
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.storeEnvironment(postgres, database, redis), InstanceCluster.STALL_TOLERANT_TIMINGS);
        try (var cluster = InstanceCluster.of(settings)) {
            var job =
                    job(cluster, "1h", "trap 'echo stopping; exit 0' TERM; echo started; while :; do sleep 0.1; done");
            job.awaitLog("started");

            redis.pause();
            try {
                job.awaitLog("stopping|" + cluster.group());
            } finally {
                redis.resume();
            }

            assertThat(job.awaitExit()).as(() -> cluster.log(job)).isEqualTo(69);
            assertThat(cluster.log(job)).containsOnlyOnce("started\n").contains(cluster.group());
        }
    }

    @Test
    void missingCommandIsRecordedAndLeavesTheWindowToAnotherHost() throws Exception {
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            var broken = cluster.run(Map.of("TZ", "Asia/Tokyo"), "run", "--once", "--expect-every=@daily", "/missing");

            assertThat(broken.awaitExit()).isEqualTo(127);
            assertThat(cluster.log(broken)).hasLineCount(1);
            cluster.awaitRows(
                    "SELECT expect_cron FROM leadership_jobs WHERE missed_cause LIKE '%127%'",
                    "CRON_TZ=Asia/Tokyo @daily");
            cluster.awaitRows("SELECT count(*) FROM leadership_history", "0");
        }
    }

    @Test
    void jobNeedsAScheduleUnlessItIsForcedOrTheGroupHasOne(@TempDir Path directory) throws Exception {
        var zoneFile =
                Files.createDirectories(directory.resolve("zoneinfo/Europe")).resolve("Stockholm");
        var zone = Map.of("TZ", ":" + Files.createFile(zoneFile));
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            assertThat(cluster.execute(QUIET, 2, "run", "--once", "true")).contains("--expect-every");

            cluster.execute(zone, 0, "run", "--once", "--force", "--expect-every=@yearly", "true");
            cluster.execute(QUIET, 0, "run", "--once", "true");

            cluster.awaitRows("SELECT expect_cron FROM leadership_jobs", "CRON_TZ=Europe/Stockholm @yearly");
        }
    }

    @Test
    void recordsKilledLeftoversExceptForIdleHelpers() throws Exception {
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            var script = "setsid sh -c 'printf $INCUMBENT_GROUP >/proc/$$/comm; kill -STOP $$' &";
            var upload = cluster.run(
                    QUIET, "run", "--once", "--window=30s", "--group=upload", "--timeout=1h", "sh", "-c", script);
            var helper = cluster.run(QUIET, "run", "--once", "--window=30s", "--group=gpg-agent", "sh", "-c", script);

            assertThat(List.of(upload.awaitExit(), helper.awaitExit())).containsOnly(0);
            assertThat(cluster.log(helper)).isEmpty();
            cluster.awaitRows(
                    "SELECT group_name || ' ' || run_timeout FROM leadership_history WHERE run_leftovers_killed",
                    "upload 01:00:00");
        }
    }

    @Test
    void failedJobPrintsOneLine() throws Exception {
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            var job = job(cluster, "1h", "exit 75");

            assertThat(job.awaitExit()).isEqualTo(75);
            assertThat(cluster.log(job)).contains(cluster.group(), "code 75").hasLineCount(1);
        }
    }

    @Test
    void startDeadlineOutlastsOutagesOfBothStoresAndTheRecoveryIsLogged() throws Exception {
        try (var ownPostgres = PostgresServer.start();
                var ownRedis = RedisServer.start();
                var cluster = InstanceCluster.of(
                        InstanceCluster.stableEnvironment(ownPostgres, ownPostgres.newDatabase(), ownRedis))) {
            ownPostgres.stop();
            ownRedis.stop();
            var impatient = Map.of("INCUMBENT_SCHEMA_GIVE_UP_AFTER", "100ms");
            var job = cluster.run(
                    impatient, "run", "--once", "--window=30s", "--restart", "--start-deadline=10m", "--", "true");
            job.awaitLog("Redis is unreachable");

            ownRedis.startAgain();
            job.awaitLog("available again");
            ownPostgres.startAgain();

            assertThat(job.awaitExit()).as(() -> cluster.log(job)).isZero();
        }
    }

    /** Both stores accept connections but never respond. */
    @Test
    void givesUpIfStoresDoNotRespond() throws Exception {
        try (var silent = new ServerSocket(0, 100, InetAddress.ofLiteral("127.0.0.1"));
                var cluster = InstanceCluster.of(Map.of(
                        "INCUMBENT_DATABASE_URL",
                        "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/incumbent",
                        "INCUMBENT_REDIS_HOSTS",
                        "redis://127.0.0.1:" + silent.getLocalPort()))) {
            var job = cluster.run(QUIET, "run", "--once", "--window=30s", "--start-deadline=3s", "--", "true");

            assertThat(job.awaitExit()).as(() -> cluster.log(job)).isEqualTo(69);
            assertThat(cluster.log(job)).contains("waitingFor=database", "--start-deadline");
        }
    }
}
