package io.incumbent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BaselineTest {

    @TempDir
    private Path directory;

    @Test
    void recordingReplacesOldEntries() throws IOException {
        var baseline = new Baseline(directory.resolve("entries.txt"));
        baseline.write(Set.of("removed", "kept"));

        baseline.write(Set.of("kept", "added"));

        assertThat(baseline.file()).hasContent("added\nkept");
        assertThat(baseline.brokenBy(Set.of("kept", "unreleased"))).containsExactly("added");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            f requires [a, b] | f requires [b]    | true
            f requires [a]    | f requires []     | true
            f requires []     | f requires [a]    | false
            f requires [a]    | f requires [a, b] | false
            f requires [a]    | g requires []     | false
            """)
    void requirementsMayOnlyShrink(String released, String current, boolean compatible) throws IOException {
        var baseline = new Baseline(directory.resolve("entries.txt"));
        baseline.write(Set.of(released));

        assertThat(baseline.brokenBy(Set.of(current))).hasSize(compatible ? 0 : 1);
    }
}
