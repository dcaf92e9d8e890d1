package io.incumbent.process.monitoring;

import static io.incumbent.process.monitoring.BrowserScript.pageUrl;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.CrontabRows;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the jobs and the runs on the pages of an instance and of the observer. The assertions are in {@code
 * src/test/web/jobs.mjs}.
 */
@Tag("browser")
@NeedsProcesses
@Timeout(600)
class JobsBrowserTest {

    private static final String VIEWER = "token-of-a-viewer";
    private static final String OPERATOR = "token-of-an-operator";

    @Test
    void showsAndControlsJobs(@TempDir Path directory) throws Exception {
        var settings = Map.of(
                "INCUMBENT_ELECTION_GROUP",
                "cron",
                "INCUMBENT_ACCESS_VIEWERS_FILE",
                Files.writeString(directory.resolve("viewers"), VIEWER).toString(),
                "INCUMBENT_ACCESS_OPERATORS_FILE",
                Files.writeString(directory.resolve("operators"), OPERATOR).toString());
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, settings)) {
            var instance = cluster.start();
            var observer = cluster.run(Map.of(), "observe");
            cluster.awaitLeadership(instance);
            CrontabRows.insert(cluster);
            await("the observer has read the groups")
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> cluster.client().status(observer.httpPort(), "/groups") == 200);
            BrowserScript.run(
                    "jobs.mjs", List.of(pageUrl(instance), pageUrl(observer), VIEWER, OPERATOR, CrontabRows.OUTPUT));
        }
    }
}
