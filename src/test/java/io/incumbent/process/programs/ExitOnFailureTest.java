package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatedGroup;
import io.incumbent.process.OutageSettings;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code incumbent run --restart --exit-on-failure}. The simulation covers the other orders of events. */
@Extended
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ExitOnFailureTest {

    /** Fails once for each time that the file in its first argument is created. */
    private static final String PROGRAM =
            "echo began in $INCUMBENT_TERM; until rm \"$0\" 2>/dev/null; do sleep 0.1; done; exit 3";

    @TempDir
    private Path directory;

    @Test
    void exitsAfterCrashWithStandbyAndWhenUnhealthyWithoutOne() throws Exception {
        try (var group = new OperatedGroup(directory, "redis", InstanceCluster.STABLE_TIMINGS)) {
            var first = start(group);
            first.awaitLog("began");
            var second = start(group);
            group.awaitStandby(second);

            fail();
            second.awaitLog("began");

            assertThat(first.awaitExit()).isEqualTo(3);
            assertThat(group.cluster.log(first)).containsOnlyOnce("began").contains("the program has failed");
            assertThat(group.endReasons()).containsExactly("failed", "null");

            Files.createFile(directory.resolve("unhealthy"));
            assertThat(second.awaitExit()).as("the exit code without a standby").isEqualTo(143);
            assertThat(group.cluster.log(second)).containsOnlyOnce("began");
            assertThat(group.rows("SELECT cause FROM work_failures ORDER BY term"))
                    .containsExactly("exited", "unhealthy");
        }
    }

    /** The program fails before any renewal has, as it does if it uses the same database. */
    @Test
    void restartsInPlaceWhenPostgresHasJustStopped() throws Exception {
        try (var group = new OperatedGroup(directory, "redis", OutageSettings.RECOMMENDED.environment())) {
            var leader = start(group);
            leader.awaitLog("began in 1");
            group.awaitStandby(start(group));

            group.postgres.stop();
            fail();

            leader.awaitLog("(?s)began in 1.*in place.*began in 1");
        }
    }

    /** The search for a standby needs only PostgreSQL, so it ends before any call to Redis has failed. */
    @Test
    void onlyInstanceRestartsInPlaceWhenRedisHasJustStopped() throws Exception {
        try (var group = new OperatedGroup(directory, "redis", OutageSettings.RIDE_THROUGH.environment())) {
            var leader = start(group);
            leader.awaitLog("began in 1");

            group.redis.stop();
            fail();

            leader.awaitLog("(?s)began in 1.*in place.*began in 1");
        }
    }

    @Test
    void onlyInstanceRestartsInPlaceInMaintenanceMode() throws Exception {
        try (var group = new OperatedGroup(directory, "postgresql", InstanceCluster.STABLE_TIMINGS)) {
            var leader = start(group);
            leader.awaitLog("began in 1");

            group.post(leader, "/leadership/pause", Map.of()).then().statusCode(200);
            fail();

            leader.awaitLog("(?s)began in 1.*in place.*began in 1");
        }
    }

    /** Open connections keep working, so the renewals show no problem. */
    @Test
    void restartsInPlaceWhenNoInstanceCanLogIn() throws Exception {
        try (var group = new OperatedGroup(directory, "redis", InstanceCluster.STABLE_TIMINGS)) {
            var leader = start(group);
            leader.awaitLog("began in 1");
            group.awaitStandby(start(group));

            PostgresServer.execute(group.postgres.url(), "ALTER ROLE application NOLOGIN");
            fail();

            leader.awaitLog("(?s)began in 1.*in place.*began in 1");
        }
    }

    private void fail() throws IOException {
        Files.createFile(directory.resolve("fail"));
    }

    private InstanceProcess start(OperatedGroup group) throws IOException {
        return group.cluster.run(
                Map.of("INCUMBENT_APPLICATION_HEALTH_INTERVAL", "200ms"),
                "run",
                "--http",
                "--restart",
                "--exit-on-failure",
                "--health-cmd=! test -e " + directory.resolve("unhealthy"),
                "sh",
                "-c",
                PROGRAM,
                directory.resolve("fail").toString());
    }
}
