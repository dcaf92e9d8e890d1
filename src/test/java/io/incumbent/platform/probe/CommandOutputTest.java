package io.incumbent.platform.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsServers
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class CommandOutputTest {

    /** A command that is read for this long exceeds the time limit of the test. */
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(10);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            true                                       |
            echo first; echo second >&2                | second
            echo first >/dev/stderr; printf unfinished | unfinished
            printf 'reason\\r\\n\\n  \\n'              | reason
            printf '10 kB\\r20 kB\\r'                  | 20 kB
            printf 'a\\000\\033[1m\\377 \\303\\244'    | a [1m\uFFFD \u00E4
            seq 1000000                                | 1000000
            """)
    void keepsTheLastLineAsPrintableText(String script, String expected) throws Exception {
        assertThat(lastLineOf(script)).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void shortensALongLine() throws Exception {
        assertThat(lastLineOf("printf error; head -c 10000000 /dev/zero | tr '\\0' x"))
                .contains("error" + "x".repeat(192) + "...");
    }

    @Test
    void redactsCredentialsBeforeShortening() throws Exception {
        var line = lastLineOf("echo cannot reach redis://user:" + "secret".repeat(50) + "@cache:6379");

        assertThat(line.orElseThrow()).startsWith("cannot reach").doesNotContain("secret");
    }

    @Test
    void endlessOutputTimesOut() throws Exception {
        try (var output = new CommandOutput()) {
            var process = output.start(new ProcessBuilder("yes"));
            try {
                assertThat(output.readUntilExit(process, Duration.ofMillis(200), System::nanoTime))
                        .isFalse();
            } finally {
                process.destroyForcibly();
            }
        }
    }

    @Test
    void doesNotWaitForASilentBackgroundProcess() throws Exception {
        long pid = Long.parseLong(lastLineOf("sleep 600 & echo $!").orElseThrow());

        assertThat(ProcessHandle.of(pid).orElseThrow().destroyForcibly()).isTrue();
    }

    @Test
    void stopsReadingABackgroundProcessThatKeepsWriting(@TempDir Path directory) throws Exception {
        var ended = directory.resolve("ended");

        lastLineOf("(yes; touch '" + ended + "') & seq 100000");

        await("the pipe is closed").atMost(Duration.ofMinutes(1)).until(() -> Files.exists(ended));
    }

    private static Optional<String> lastLineOf(String script) throws IOException, InterruptedException {
        try (var output = new CommandOutput()) {
            var process = output.start(new ProcessBuilder("/bin/sh", "-c", script));
            assertThat(output.readUntilExit(process, LONG_TIMEOUT, System::nanoTime))
                    .isTrue();
            return output.lastLine();
        }
    }
}
