package io.incumbent.run.supervisor;

import static io.incumbent.run.supervisor.SupervisedProgram.LONG_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a job's standard input with real processes. In the shell commands, {@code "$@"} stands for Incumbent. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@JvmOnly("It starts the supervisor from class files")
class ProgramInputTest {

    @TempDir
    private Path directory;

    private SupervisedProgram start(String input, String command, String job) throws IOException {
        var wrapper = List.of("env", "ONCE=1", "INPUT=" + input, "sh", "-c", "cd \"$FOLDER\"; " + command, "sh");
        return SupervisedProgram.start(directory, wrapper, LONG_TIMEOUT, LONG_TIMEOUT, job);
    }

    private String run(String input, String command, String job) throws Exception {
        try (var program = start(input, command, job)) {
            assertThat(program.awaitExitStatus()).as(program::output).isZero();
            return program.output();
        }
    }

    @Test
    void passesLargeBinaryInput() throws Exception {
        var data = new byte[1_000_000];
        new SplittableRandom(1).nextBytes(data);
        Files.write(directory.resolve("data"), data);

        assertThat(run("inherit", "cat data | \"$@\"", "cat >copy")).isEmpty();
        assertThat(directory.resolve("copy")).hasBinaryContent(data);
    }

    /** A shared offset shows that the descriptor itself is inherited, which sockets depend on. */
    @Test
    @Extended
    void sharesFileOffsetWithCaller() throws Exception {
        assertThat(run("inherit", "seq 3 >data; { read -r a; \"$@\"; cat; } <data", "read -r b; echo job $b"))
                .isEqualTo("job 2\n3\n");
    }

    @Test
    @Extended
    void closedInputIsEmpty() throws Exception {
        assertThat(run("inherit", "\"$@\" <&-", "wc -c")).isEqualTo("0\n");
    }

    @Test
    @Extended
    void reportsDiscardedInputWithoutConsumingIt() throws Exception {
        assertThat(run("discard", "echo unread >data; { \"$@\"; cat; } <data", "sed s/^/job/"))
                .containsOnlyOnce("--stdin")
                .endsWith("\nunread\n")
                .hasLineCount(2);
    }

    @Test
    @Extended
    void reportsProducerThatHasNotWrittenYet() throws Exception {
        assertThat(run("discard", "mkfifo fifo; cat fifo | { \"$@\"; : >fifo; }", "cat"))
                .containsOnlyOnce("--stdin");
    }

    @Test
    @Extended
    void terminalIsRelayedInsteadOfInherited() throws Exception {
        var inTerminal = "echo typed | python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' \"$@\"";

        assertThat(run("inherit", inTerminal, "test -t 0 || { read -r line; echo job $line; }"))
                .contains("job typed");
    }

    @Test
    void reportsInputFromSlowProducer() throws Exception {
        try (var program = start("discard", "exec \"$@\"", "mkfifo fifo; echo began; read -r never <>fifo")) {
            assertThat(program.awaitOutput("began").output()).doesNotContain("--stdin");

            program.sendCommand(1);

            program.awaitOutput("--stdin");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {": | \"$@\"", "\"$@\" </dev/null", "\"$@\" <&-", "\"$@\""})
    @Extended
    void emptyInputIsNotReported(String command) throws Exception {
        assertThat(run("discard", command, "cat")).isEmpty();
    }
}
