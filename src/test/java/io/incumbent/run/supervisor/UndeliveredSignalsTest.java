package io.incumbent.run.supervisor;

import static io.incumbent.run.supervisor.SupervisedProgram.LONG_TIMEOUT;
import static io.incumbent.run.supervisor.SupervisedProgram.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.NeedsRoot;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a program that changes its user, under an Incumbent without CAP_KILL. */
@NeedsProcesses
@NeedsRoot
@Extended
@EnabledOnOs(OS.LINUX)
@JvmOnly("It starts the supervisor from class files")
class UndeliveredSignalsTest {

    private static final int KILL_COMMAND = 0;
    private static final int SIGHUP = 1;
    private static final int SIGTERM = 15;

    @TempDir
    private Path directory;

    private SupervisedProgram start(String option, String script) throws IOException {
        SupervisedProgram.installSetpriv(directory, 54326);
        var wrapper = List.of("env", option, "setpriv", "--reuid=54325", "--regid=54325", "--clear-groups");
        return SupervisedProgram.start(directory, wrapper, LONG_TIMEOUT, LONG_TIMEOUT, script);
    }

    /** These are the capabilities of a container whose entrypoint drops its privileges, as with gosu. */
    @ParameterizedTest
    @CsvSource({"DEFAULT=1, 15, 7", "MIXED=1, 15, 7", "MIXED=1, 10, 8", "MIXED=1, 0, 137"})
    void deliversSignalsWithOnlyCapSetuid(String killMode, int command, int exitCode) throws Exception {
        var wrapper = List.of("env", killMode, "setpriv", "--inh-caps=-all", "--bounding-set=-all,+setuid");
        var script = """
                exec setpriv --reuid=54326 "$SH" -c \\
                  'trap "exit 7" TERM; trap "exit 8" USR1; echo began; while :; do sleep 0.1; done'
                """;
        try (var program = SupervisedProgram.start(directory, wrapper, LONG_TIMEOUT, LONG_TIMEOUT, script)) {
            program.awaitOutput("began").sendCommand(command);

            assertThat(program.awaitExitStatus()).isEqualTo(exitCode);
            assertThat(program.output()).doesNotContain("cannot send");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEFAULT=1", "MIXED=1"})
    void reportsEachSignalOnce(String killMode) throws Exception {
        var script = """
                mkfifo -m 666 "$FOLDER/fifo"
                exec "$FOLDER/setpriv" --reuid=54326 "$SH" -c 'echo began; read -r never <>"$FOLDER/fifo"'
                """;
        try (var program = start(killMode, script)) {
            var process = program.awaitOutput("began")
                    .supervisor()
                    .children()
                    .findFirst()
                    .orElseThrow();
            try {
                for (int command : List.of(SIGHUP, SIGHUP, SIGTERM, KILL_COMMAND)) {
                    program.sendCommand(command);
                }
                program.awaitOutput("send SIGKILL");
            } finally {
                process.destroyForcibly();
            }
            program.awaitExitStatus();

            assertThat(program.output()).containsOnlyOnce("send SIGKILL");
            assertThat(program.output().lines().filter(line -> line.contains("cannot send")))
                    .allSatisfy(line -> assertThat(line).contains("PID " + process.pid(), "user", "CAP_KILL"))
                    .extracting(line -> line.replaceAll(".*send (SIG\\w+).*", "$1"))
                    .containsExactly("SIGHUP", "SIGTERM", "SIGKILL");
        }
    }

    /** The kernel also rejects a signal to another user's process that has exited but has not been reaped. */
    @Test
    void ignoresProcessThatHasExited() throws Exception {
        var script = """
                "$FOLDER/setpriv" --reuid=54326 "$SH" -c 'until grep -q sleep /proc/$PPID/comm; do sleep 0.1; done' &
                echo began; exec sleep 9999
                """;
        try (var program = start("DEFAULT=1", script)) {
            var child = program.awaitOutput("began")
                    .supervisor()
                    .children()
                    .flatMap(ProcessHandle::children)
                    .findFirst()
                    .orElseThrow();
            await().atMost(TIMEOUT)
                    .until(() -> Files.readString(Path.of("/proc/" + child.pid() + "/stat"))
                            .contains(") Z "));

            program.sendCommand(SIGTERM);

            assertThat(program.awaitExitStatus()).isEqualTo(128 + SIGTERM);
            assertThat(program.output()).isEqualTo("began\n");
        }
    }
}
