package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Program;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the parts of the Go client that {@link ClientConformanceTest} does not cover. */
@Timeout(600)
@NeedsServers
@Tag("programs")
@EnabledOnOs(OS.LINUX)
class GoClientTest {

    @Test
    void unitTestsPass() throws Exception {
        try (var shell = new ScratchShell(Map.of("GO", Program.GO.path()))) {
            shell.run(Path.of("clients/go"), "\"$GO\" test -vet=off -timeout 2m");
        }
    }

    @Test
    void secondSessionWarnsAndOneOfThemWorksWithADeadline() throws Exception {
        try (var group = new SessionGroup(Map.of())) {
            var sidecar = group.startInstance("a", 0);

            var application = group.attach(sidecar, ClientLanguage.GO, Map.of("SECOND_SESSION", "true"));

            application.awaitLog("only one of them");
            application.awaitEvent("step", 1);
            assertThat(application.log())
                    .content()
                    .containsOnlyOnce("remaining=")
                    .containsPattern("remaining=[1-9]");
        }
    }
}
