package io.incumbent.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** Hands out the code blocks of a page in {@code docs/guides} in order, so that a test cannot overlook one. */
public final class Guide {

    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Deque<Document.Block> blocks;

    public Guide(String fileName) {
        blocks =
                new ArrayDeque<>(Document.read(Path.of("docs/guides", fileName)).blocks());
    }

    /** Returns the next block, which the test identifies by some of its text. */
    public String next(String text) {
        var block = blocks.removeFirst().text();
        assertThat(block).contains(text);
        return block;
    }

    /** Repeats a command until it prints every line of the next block, apart from numbers, IDs and padding. */
    public void awaitOutput(Supplier<String> command) {
        var sample = blocks.removeFirst();
        assertThat(sample.language()).isEqualTo("text");
        Awaitility.await("the documented output")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    var output = command.get();
                    assertThat(normalize(output)).as("%s", output).containsAll(normalize(sample.text()));
                });
    }

    private static List<String> normalize(String output) {
        return output.lines()
                .map(line -> line.replaceAll("orders-[a-z0-9-]+", "POD")
                        .replaceAll("\\b\\p{XDigit}{8}(-\\p{XDigit}+)*\\b", "ID")
                        .replaceAll("\\d+(\\.\\d+)?", "0")
                        .replaceAll("0 (ms|s|min( 0 s)?)\\b", "DURATION")
                        .replaceAll("\\s+", " ")
                        .strip())
                .filter(line -> !line.equals("..."))
                .toList();
    }

    public void assertFinished() {
        assertThat(blocks.size()).as("blocks that the test has not run").isZero();
    }
}
