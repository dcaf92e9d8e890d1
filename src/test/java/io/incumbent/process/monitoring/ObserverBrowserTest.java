package io.incumbent.process.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.ProcessGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the observer's page in a real browser. The assertions are in {@code src/test/web/groups.mjs}. */
@Tag("browser")
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ObserverBrowserTest {

    private static final String TOKEN = "token-of-a-viewer";

    @Test
    void singlesOutGroupsThatNeedAttention(@TempDir Path directory) throws Exception {
        var viewers = Files.writeString(directory.resolve("viewers"), TOKEN);
        try (var groups = new ObservedGroups();
                var processes = ProcessGroup.named("observer-browser").open()) {
            groups.populate();
            var observer = groups.observe(Map.of("INCUMBENT_ACCESS_VIEWERS_FILE", viewers.toString()));
            var log = directory.resolve("groups.log");
            var browser = processes.start(
                    List.of(
                            "node",
                            "src/test/web/groups.mjs",
                            "http://127.0.0.1:%d/".formatted(observer.httpPort()),
                            TOKEN,
                            ObservedGroups.FAILED,
                            ObservedGroups.OVERDUE,
                            ObservedGroups.CRASHING),
                    Map.of(
                            "CHROMIUM",
                            System.getenv().getOrDefault("CHROMIUM", "chromium"),
                            "SHOTS",
                            System.getenv().getOrDefault("SHOTS", "")),
                    log);

            int status = browser.waitFor();
            assertThat(status).as(Files.readString(log)).isZero();
        }
    }
}
