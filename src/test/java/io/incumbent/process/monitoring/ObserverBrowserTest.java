package io.incumbent.process.monitoring;

import static io.incumbent.process.monitoring.BrowserScript.pageUrl;

import io.incumbent.stores.NeedsProcesses;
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
        try (var groups = new ObservedGroups()) {
            groups.populate();
            var observer = groups.observe(Map.of("INCUMBENT_ACCESS_VIEWERS_FILE", viewers.toString()));
            BrowserScript.run(
                    "groups.mjs",
                    List.of(
                            pageUrl(observer),
                            TOKEN,
                            ObservedGroups.FAILED,
                            ObservedGroups.OVERDUE,
                            ObservedGroups.CRASHING));
        }
    }
}
