package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.LogTail;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the tests in {@code clients/python/tests}, which need no instance. */
@Timeout(600)
@Tag("programs")
@EnabledOnOs(OS.LINUX)
class PythonClientUnitTest {

    @Test
    void unitTestsPass() throws Exception {
        try (var processes = ProcessGroup.named("incumbent-python").open()) {
            var log = processes.directory().resolve("log");
            var command = List.of(Program.PYTHON.path(), "-B", "-m", "unittest", "discover", "-s", "clients/python");

            int exitCode = processes.start(command, Map.of(), log).waitFor();

            assertThat(LogTail.of(log, 500)).containsPattern("Ran [1-9].*\n\nOK");
            assertThat(exitCode).isZero();
        }
    }
}
