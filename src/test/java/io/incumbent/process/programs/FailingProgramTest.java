package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failing program moves to a replica where it runs. The simulation checks the times and rare orders of events. */
@Extended
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class FailingProgramTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Fails as soon as the file in its first argument exists. */
    private static final String PROGRAM = "echo began; while ! test -e \"$0\"; do sleep 0.1; done; exit 3";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"redis", "postgresql"})
    void programLeavesBothPreferredReplicasAndReturnsAfterAFailback(String leaseStore) throws Exception {
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.STABLE_TIMINGS, Map.of("INCUMBENT_ELECTION_FAILBACK_DELAY", "100ms"));
        try (var group = new OperatedGroup(directory, leaseStore, settings)) {
            var first = start(group, "first", 10, "broken");
            first.awaitLog("began");
            var second = start(group, "second", 10, "broken");
            var third = start(group, "third", 0, "never");
            second.awaitLog("standing by");
            third.awaitLog("standing by");

            Files.createFile(directory.resolve("broken"));
            third.awaitLog("began");

            first.awaitLog("keeps failing");
            assertThat(terms(group)).containsExactly("first failed", "second failed", "third");
            assertThat(group.cluster.log(third)).doesNotContain("delaying");
            await("both replicas have recorded their failures")
                    .atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(group.rows("SELECT name FROM work_failures WHERE quick AND exit_code = 3"
                                            + " GROUP BY name HAVING count(*) >= 3"))
                                    .hasSize(2));

            // End the backoff of one replica.
            group.rows("UPDATE work_failures SET failed_at = failed_at - interval '30 min'"
                    + " WHERE name = 'first' RETURNING 1");
            third.awaitLog("(?s)began.*began");

            assertThat(terms(group))
                    .containsExactly("first failed", "second failed", "third failback", "first failed", "third");
        }
    }

    private InstanceProcess start(OperatedGroup group, String name, int priority, String file) throws IOException {
        var settings =
                Map.of("INCUMBENT_INSTANCE_NAME", name, "INCUMBENT_INSTANCE_PRIORITY", Integer.toString(priority));
        return group.cluster.run(
                settings,
                "run",
                "--restart",
                "sh",
                "-c",
                PROGRAM,
                directory.resolve(file).toString());
    }

    private static List<String> terms(OperatedGroup group) {
        return group.rows("SELECT concat_ws(' ', split_part(instance, '-', 1), lost_reason) FROM leadership_history"
                + " WHERE lost_reason IS DISTINCT FROM 'unverified' ORDER BY term");
    }
}
