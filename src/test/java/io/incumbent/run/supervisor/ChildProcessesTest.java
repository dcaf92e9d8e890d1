package io.incumbent.run.supervisor;

import static io.incumbent.run.supervisor.SupervisedProgram.LONG_TIMEOUT;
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

    // SupervisedProgram reads its options from environment variables.
    private static final String AS_JOB = "ONCE=1";
    private static final String MIXED_KILL_MODE = "MIXED=1";

    private static final int JOB_EXIT_CODE = 3;

    @TempDir
    private Path directory;

    /** Starts a script in a directory with two named pipes, {@code fifo} and {@code ready}. */
    private SupervisedProgram start(String option, String script) throws IOException {
        return SupervisedProgram.start(
                directory,
                List.of("env", option),
                LONG_TIMEOUT,
                LONG_TIMEOUT,
                "cd \"$FOLDER\"; mkfifo fifo ready\n" + script);
    }

    /** Killing the supervisor shows that it has already reported the exit code of the first process. */
    @Test
    @Extended
    void namesProcessThatOutlivesJobAndKeepsExitCode() throws Exception {
        // The child leaves the session, ignores SIGTERM and blocks forever. The job exits once the child is ready.
        // The word "secret" stands for a sensitive argument, which must not be logged.
        var job = """
                setsid "$SH" -c 'trap "" TERM; echo $$ >pid; echo >ready; read -r secret <>fifo' &
                read -r line <ready; exit %d
                """.formatted(JOB_EXIT_CODE);
        try (var program = start(AS_JOB, job)) {
            program.awaitOutput("left running").supervisor().destroyForcibly();

            assertThat(program.awaitExitStatus()).isEqualTo(JOB_EXIT_CODE);
            assertThat(program.runningPids()).isEmpty();
            var childPid = Files.readString(directory.resolve("pid")).strip();
            var pidAndProcessName = childPid + " \\(\\S+\\)";
            assertThat(program.output())
                    .containsPattern(pidAndProcessName)
                    .doesNotContain("secret")
                    .hasLineCount(1);
        }
    }

    /** Without {@code exec}, the server runs under a wrapper that exits on SIGTERM without forwarding it. */
    @ParameterizedTest
    @ValueSource(strings = {"exec", ""})
    void mixedModeLetsServerStopItsWorker(String prefix) throws Exception {
        // On SIGTERM, the server sends its worker a last task through file descriptor 3, and waits for it. The task
        // takes a moment, so it finishes only if the supervisor does not signal the worker too. The final "exit" keeps
        // the shell from replacing the wrapper with the server on its own.
        var server = """
                "$SH" -c '
                    exec 3<>fifo
                    (read -r task <&3; sleep 0.2; echo task finished) &
                    trap "echo >&3; wait; exit" TERM
                    echo began; while :; do sleep 0.1; done'
                exit 1
                """;
        try (var program = start(MIXED_KILL_MODE, prefix + " " + server)) {
            program.awaitOutput("began").sendCommand(Kernel.SIGTERM);

            program.awaitExitStatus();
            assertThat(program.output()).isEqualTo("began\ntask finished\n");
        }
    }
}
