package io.incumbent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests {@code incumbent run --once} with real processes, at the log level of the manual's crontab. */
@NeedsProcesses
@Extended
@EnabledOnOs(OS.LINUX)
class CronJobTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> QUIET = Map.of("QUARKUS_LOG_CONSOLE_LEVEL", "ERROR");
    private static final String HANGING_JOB = "echo started; exec sleep 9999";

    private static final String EXPIRED_TERM = """
            INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                            lost_at, lost_reason)
            VALUES ('%s', 0, 'x/1', 'x', 'h', '2000-01-01', 'elected', '2000-01-01', 'exited')
            """;

    private static RedisServer redis;

    private final PostgresServer postgres = PostgresServer.shared();
    private final String database = postgres.newDatabase();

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

    private static int exitCode(InstanceProcess process) throws Exception {
        return process.exit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void skipsAreQuietOnlyForTheSameRunAndSigtermKeepsItsExitCode() throws Exception {
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            var running = job(cluster, "1h", HANGING_JOB);
            running.awaitLog("started");

            var duplicate = job(cluster, "1h", HANGING_JOB);
            var nextTick = job(cluster, "100ms", HANGING_JOB);

            assertThat(List.of(exitCode(duplicate), exitCode(nextTick))).containsOnly(75);
            assertThat(cluster.log(duplicate)).isEmpty();
            assertThat(cluster.log(nextTick)).contains("is still going").hasLineCount(1);

            running.stop();

            assertThat(exitCode(running)).isEqualTo(143);
            assertThat(cluster.log(running)).contains("was interrupted by a shutdown");
        }
    }

    /** The term from long ago shows that a job also applies the history retention. */
    @Test
    void timeoutStopsTheJobAndOnlyItsTermEndsAsExited() throws Exception {
        try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            assertThat(exitCode(cluster.run(QUIET, "migrate"))).isZero();
            PostgresServer.execute(database, EXPIRED_TERM.formatted(cluster.group()));
            var slow = cluster.run(QUIET, "run", "--once", "--timeout", "200ms", "--", "sleep", "9999");
            assertThat(exitCode(slow)).as(() -> cluster.log(slow)).isEqualTo(124);
            assertThat(cluster.log(slow)).contains("exceeded --timeout").hasLineCount(1);

            var other = job(cluster, "1h", "echo started");

            assertThat(exitCode(other)).isEqualTo(75);
            assertThat(cluster.log(other)).contains("a different command").hasLineCount(1);
            assertThat(LeadershipStoreFixture.at(database)
                            .rows("SELECT concat_ws(' ', lost_reason, run_outcome, run_exit_code)"
                                    + " FROM leadership_history WHERE lost_reason <> 'unverified'" + " ORDER BY term"))
                    .containsExactly("exited timed_out 124", "shutdown");
        }
    }

    @Test
    void jobThatAnOutageInterruptsIsNotStartedAgain() throws Exception {
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.storeEnvironment(postgres, database, redis), Map.of("INCUMBENT_ELECTION_TTL", "8s"));
        try (var cluster = InstanceCluster.of(settings)) {
            var job =
                    job(cluster, "1h", "trap 'echo stopping; exit 0' TERM; echo started; while :; do sleep 0.1; done");
            job.awaitLog("started");

            redis.pause();
            try {
                job.awaitLog("stopping|was interrupted");
            } finally {
                redis.resume();
            }

            assertThat(exitCode(job)).as(() -> cluster.log(job)).isEqualTo(69);
            assertThat(cluster.log(job)).containsOnlyOnce("started\n").contains("could not renew its leadership");
        }
    }
}
