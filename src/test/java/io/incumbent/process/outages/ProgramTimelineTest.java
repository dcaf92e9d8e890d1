package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTimelineTest {

    @TempDir
    Path directory;

    @Test
    void acceptsTermThatResumesOnTheSameInstanceAndTermThatSkips() throws IOException {
        assertThat(violations(run(1, 0, 10) + run(1, 20, 30), run(1_000_002, 31, 40)))
                .isEmpty();
    }

    @Test
    void reportsOverlap() throws IOException {
        assertThat(violations(run(1, 0, 10), run(2, 7, 20)))
                .containsExactly("overlap of 3.000 s: a in term 1 from 0.000 to 10.000 s,"
                        + " then b in term 2 from 7.000 to 20.000 s");
    }

    @Test
    void reportsTermThatResumesAfterHigherOne() throws IOException {
        assertThat(violations(run(1, 0, 10) + run(1, 30, 40), run(2, 11, 20)))
                .singleElement()
                .asString()
                .startsWith("decreasing term");
    }

    @Test
    void reportsTermOfTwoInstances() throws IOException {
        assertThat(violations(run(2, 0, 10), run(2, 11, 20)))
                .singleElement()
                .asString()
                .startsWith("repeated term");
    }

    private static String run(long term, long fromSeconds, long toSeconds) {
        return "started " + term + " " + fromSeconds * 1_000_000 + "\nstep " + term + " " + toSeconds * 1_000_000
                + "\n";
    }

    private List<String> violations(String first, String second) throws IOException {
        var logs = List.of(
                Files.writeString(directory.resolve("a"), first), Files.writeString(directory.resolve("b"), second));
        return ProgramTimeline.of(logs, Instant.EPOCH).violations();
    }
}
