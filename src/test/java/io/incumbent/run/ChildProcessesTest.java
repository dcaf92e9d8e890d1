package io.incumbent.run;

import static io.incumbent.run.SupervisedProgram.LONG_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.platform.os.Kernel;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the kill mode and the grace period after a job, with real processes. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@JvmOnly("It starts the supervisor from class files")
class ChildProcessesTest {

    @TempDir
    private Path directory;

    private SupervisedProgram start(String variable, String script) throws IOException {
        return SupervisedProgram.start(
                directory,
                List.of("env", variable),
                LONG_TIMEOUT,
                LONG_TIMEOUT,
                "cd \"$FOLDER\"; mkfifo fifo ready\n" + script);
    }

    /** Killing the supervisor shows that it has already reported the exit code of the first process. */
    @Test
    @Extended
    void namesProcessThatOutlivesJobAndKeepsExitCode() throws Exception {
        try (var program = start("ONCE=1", """
                setsid "$SH" -c 'trap "" TERM; echo $$ >pid; echo >ready; read -r secret <>fifo' &
                read -r line <ready; exit 3
                """)) {
            program.awaitOutput("left running").supervisor().destroyForcibly();

            assertThat(program.awaitExitStatus()).isEqualTo(3);
            assertThat(program.runningPids()).isEmpty();
            assertThat(program.output())
                    .containsPattern(Files.readString(directory.resolve("pid")).strip() + " \\(\\S+\\)")
                    .doesNotContain("secret")
                    .hasLineCount(1);
        }
    }

    /** Without {@code exec}, the server runs under a wrapper that exits on SIGTERM without forwarding it. */
    @ParameterizedTest
    @ValueSource(strings = {"exec", ""})
    void mixedModeLetsServerStopItsWorker(String prefix) throws Exception {
        try (var program = start("MIXED=1", prefix + " " + """
                "$SH" -c '
                    exec 3<>fifo
                    (read -r task <&3; sleep 0.2; echo task finished) &
                    trap "echo >&3; wait; exit" TERM
                    echo began; while :; do sleep 0.1; done'
                exit 1
                """)) {
            program.awaitOutput("began").sendCommand(Kernel.SIGTERM);

            program.awaitExitStatus();
            assertThat(program.output()).isEqualTo("began\ntask finished\n");
        }
    }
}
