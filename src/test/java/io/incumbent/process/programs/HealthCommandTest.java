package io.incumbent.process.programs;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows a failed {@code --health-cmd} to the log, and through the sampled metric to the upgrade hook's input. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class HealthCommandTest {

    private static final String CHECK =
            "sleep 600 & if test -e \"$BROKEN\"; then seq 100000; echo 'MISCONF disk full' >&2; exit 3; fi";

    @Test
    void lastLineOfOutputGoesOnlyToTheLog(@TempDir Path directory) throws Exception {
        var broken = directory.resolve("broken");
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.STABLE_TIMINGS,
                Map.of(
                        "INCUMBENT_APPLICATION_HEALTH_INTERVAL", "100ms",
                        "INCUMBENT_APPLICATION_HEALTH_TIMEOUT", "10m",
                        "BROKEN", broken.toString()));
        try (var group = new OperatedGroup(directory, "postgresql", settings)) {
            var instance = group.cluster.run(Map.of(), "run", "--http", "--health-cmd", CHECK, "sleep", "600");
            await("the program has passed its check")
                    .atMost(OperatedGroup.TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(group.rows("SELECT work FROM instance_metadata"))
                            .containsExactly("running"));

            Files.createFile(broken);

            var status = await("the instance reports that the work is failing")
                    .atMost(OperatedGroup.TIMEOUT)
                    .until(
                            () -> given(at(instance.httpPort())).get("/leadership"),
                            response -> response.jsonPath().getBoolean("work.failing"));
            assertThat(status.asString()).contains("exit code 3").doesNotContain("MISCONF");
            // The status comes from memory, and the next heartbeat saves the failure.
            group.cluster.awaitRows("SELECT cause FROM work_failures", "unhealthy");
            assertThat(group.rows("SELECT m::text FROM instance_metadata m UNION SELECT f::text FROM work_failures f"))
                    .hasSize(2)
                    .noneMatch(row -> row.contains("MISCONF"));
            instance.awaitLog("exit code 3.*MISCONF disk full");
        }
    }
}
