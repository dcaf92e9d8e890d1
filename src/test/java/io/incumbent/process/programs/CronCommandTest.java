package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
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

/** Tests {@code incumbent cron} with real processes. Most runs are requested, so that no test waits for a minute. */
@NeedsProcesses
@Extended
@EnabledOnOs(OS.LINUX)
class CronCommandTest {

    private static final String RUNS = "SELECT concat_ws(' ', job, result, exit_code) FROM job_runs ORDER BY job, id";

    private static RedisServer redis;
    private final PostgresServer postgres = PostgresServer.shared();
    private String database = InstanceCluster.migratedDatabase(postgres);

    @TempDir
    Path directory;

    @BeforeAll
    static void startRedis() {
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopRedis() {
        redis.close();
    }

    private InstanceCluster cluster() throws IOException {
        return InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis));
    }

    private static String job(String settings, String command) {
        return "# incumbent: name=%s\n0 0 29 2 * %s\n".formatted(settings, command);
    }

    private Path write(String... lines) throws IOException {
        return Files.writeString(directory.resolve("crontab"), "HOME=" + directory + "\n" + String.join("", lines));
    }

    private InstanceProcess start(InstanceCluster cluster, Map<String, String> settings, String... options)
            throws IOException {
        var file = directory.resolve("crontab").toString();
        var host = options.length == 0
                ? cluster.run(settings, "cron", file)
                : cluster.run(settings, "cron", options[0], file);
        host.awaitLog("crontab loaded");
        return host;
    }

    private void request(InstanceCluster cluster, String... jobs) {
        for (var job : jobs) {
            cluster.awaitRows("SELECT name FROM schedules WHERE name = '%s'".formatted(job), job);
            PostgresServer.execute(database, """
                    INSERT INTO job_runs (group_name, job, due_at, manual, result)
                    VALUES ('%s', '%s', clock_timestamp(), true, 'pending')
                    """.formatted(cluster.group(), job));
        }
    }

    private static String output(InstanceCluster cluster, String job) {
        return String.join(
                "",
                cluster.rows("SELECT convert_from(output, 'UTF8') FROM job_outputs WHERE job = '%s'".formatted(job)));
    }

    @Test
    void recordsResultsAndOutputAndReloadsTheFile() throws Exception {
        var jobs = job("env", "env; pwd; cat%first%é")
                + job("fails", "echo out; echo err >&2; exit 3")
                + job("floods timeout=2s", "yes")
                + job("private output=off", "echo confidential");
        write(jobs);
        try (var cluster = cluster()) {
            var host = start(cluster, Map.of("APP_MODE", "live"), "--inherit-env");
            request(cluster, "env", "fails", "floods", "private");

            cluster.awaitRows(RUNS, "env succeeded 0", "fails failed 3", "floods timed_out 124", "private succeeded 0");
            assertThat(output(cluster, "env"))
                    .contains("APP_MODE=live", "INCUMBENT_JOB=env", "INCUMBENT_TERM=", "INCUMBENT_SCHEDULED_TIME=20")
                    .doesNotContain("INCUMBENT_DATABASE")
                    .endsWith(directory.toRealPath() + "\nfirst\né\n");
            assertThat(output(cluster, "fails")).isEqualTo("out\nerr\n");
            assertThat(output(cluster, "floods")).hasSize(65_536);
            assertThat(output(cluster, "private")).isEmpty();
            assertThat(cluster.log(host)).contains(": confidential", "left out of the log");

            // This zone's minute begins in a few seconds. If the machine stalls for longer, it begins a minute later.
            int second = (int) (Instant.now().getEpochSecond() + 4) % 60;
            write("CRON_TZ=UTC+0:00:%02d\n# incumbent: name=timed\n".formatted(second), "* * * * * echo $APP_MODE\n");
            await().atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> cluster.rows(RUNS).contains("timed succeeded 0"));
            assertThat(cluster.rows("SELECT name FROM schedules WHERE retired_at IS NULL"))
                    .containsExactly("timed");
            assertThat(cluster.rows("SELECT DISTINCT extract(second FROM due_at)::int FROM job_runs WHERE NOT manual"))
                    .containsExactly(Integer.toString(second));
        }
    }

    @Test
    void shutdownWaitsForJobsAndKeepsStartingThem() throws Exception {
        write(job("long", "echo waiting; until test -e done; do sleep 0.1; done"), job("short", "env"));
        try (var cluster = cluster()) {
            var leader = start(cluster, Map.of("INCUMBENT_APPLICATION_STOP_TIMEOUT", "1s", "APP_MODE", "live"));
            request(cluster, "long");
            leader.awaitLog(": waiting");
            var standby = start(cluster, Map.of());
            cluster.awaitStandbys(1);

            leader.stop();
            cluster.awaitRows("SELECT count(*) FROM schedule_hosts WHERE waiting", "1");
            request(cluster, "short", "long");
            cluster.awaitRows(RUNS, "long running", "long skipped", "short succeeded 0");
            assertThat(output(cluster, "short")).doesNotContain("APP_MODE");
            Files.createFile(directory.resolve("done"));

            assertThat(leader.awaitExit()).isEqualTo(143);
            request(cluster, "short");
            standby.awaitLog("job ended name=short");
            cluster.awaitRows(RUNS, "long succeeded 0", "long skipped", "short succeeded 0", "short succeeded 0");
        }
    }

    @Test
    void forceAndASecondSigtermInterruptJobs() throws Exception {
        write(job("long", "echo waiting; exec sleep 9999"));
        try (var cluster = cluster()) {
            var first = start(cluster, Map.of());
            request(cluster, "long");
            first.awaitLog(": waiting");
            var second = start(cluster, Map.of());
            cluster.awaitStandbys(1);

            cluster.execute(Map.of(), 0, "step-down", "--force");
            request(cluster, "long");
            second.awaitLog(": waiting");
            second.stop();
            second.awaitLog("the handover waits");
            second.stop();

            assertThat(second.awaitExit()).isEqualTo(143);
            assertThat(cluster.rows("SELECT result || ': ' || detail FROM job_runs ORDER BY id"))
                    .containsExactly(
                            "interrupted: it was stopped for a forced change of leader",
                            "interrupted: it was stopped for a forced shutdown");
        }
    }

    @Test
    void neitherReloadSignalsNorAKilledSupervisorAffectOtherRuns() throws Exception {
        write(
                job("bystander", "echo waiting; until test -e done; do sleep 0.1; done"),
                job("victim", "setsid sleep 9999 & echo $! >orphan; kill -KILL $PPID; wait"));
        try (var cluster = cluster()) {
            var host = start(cluster, Map.of());
            request(cluster, "bystander");
            host.awaitLog(": waiting");

            for (var signal : List.of("HUP", "USR1", "USR2")) {
                assertThat(new ProcessBuilder("kill", "-" + signal, Long.toString(host.pid()))
                                .start()
                                .waitFor())
                        .isZero();
            }
            request(cluster, "victim");
            cluster.awaitRows(RUNS, "bystander running", "victim interrupted");
            long orphan =
                    Long.parseLong(Files.readString(directory.resolve("orphan")).strip());
            assertThat(ProcessHandle.of(orphan)).isEmpty();

            Files.createFile(directory.resolve("done"));
            cluster.awaitRows(RUNS, "bystander succeeded 0", "victim interrupted");
        }
    }

    @Test
    void shutdownDuringAnOutageWaitsUntilTheResultIsRecorded() throws Exception {
        write(job("long", "echo waiting; until test -e done; do sleep 0.1; done"));
        try (var server = PostgresServer.start()) {
            database = InstanceCluster.migratedDatabase(server);
            // The long TTL keeps the leader in its term, as a ride-through would.
            try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(server, database, redis))) {
                var host = start(cluster, Map.of());
                request(cluster, "long");
                host.awaitLog(": waiting");

                server.stop();
                host.stop();
                Files.createFile(directory.resolve("done"));
                host.awaitLog("the handover waits until PostgreSQL");
                server.startAgain();

                assertThat(host.awaitExit()).isEqualTo(143);
                assertThat(cluster.rows(RUNS)).containsExactly("long succeeded 0");
            }
        }
    }

    @Test
    void invalidFilePreventsTheStart() throws Exception {
        var file = write("@reboot true\n");
        try (var cluster = cluster()) {
            assertThat(cluster.execute(Map.of(), 1, "cron", file.toString())).contains("line 2", "@reboot");
        }
    }
}
