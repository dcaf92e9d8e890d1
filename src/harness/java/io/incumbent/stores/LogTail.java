package io.incumbent.stores;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** Reads the output of a process from its log file. */
public final class LogTail {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private LogTail() {}

    /** Waits until the last lines of the log contain a match for the regular expression. */
    public static void awaitMatch(Path log, int lines, String regex) {
        Awaitility.await(regex)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(of(log, lines)).containsPattern(regex));
    }

    public static String of(Path log, int lines) {
        try {
            List<String> all = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
        } catch (IOException e) {
            return "(no log at " + log + ")";
        }
    }
}
