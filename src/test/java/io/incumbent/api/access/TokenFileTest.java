package io.incumbent.api.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenFileTest {

    private static final String OLD = "old-token-0123456789";
    private static final String NEW = "new-token-0123456789";

    @TempDir
    Path directory;

    @Test
    void reloadsFileWithByteOrderMark() throws IOException {
        var file = Files.writeString(directory.resolve("tokens"), OLD);
        var running = new TokenFile("key", file);
        Files.writeString(file, "\uFEFF" + NEW + " \r\n#" + OLD + "\r\n");

        assertThat(running.accepts(List.of("Bearer " + NEW))).isTrue();
        assertThat(running.accepts(List.of("Bearer " + OLD))).isFalse();
    }

    @Test
    void revokesTokenIfFileCannotBeDecoded() throws IOException {
        var file = Files.writeString(directory.resolve("tokens"), OLD);
        var running = new TokenFile("key", file);
        Files.writeString(file, "# Jürgen\n" + NEW, ISO_8859_1);

        assertThat(running.accepts(List.of("Bearer " + OLD))).isFalse();
        assertThatThrownBy(() -> new TokenFile("key", file)).hasMessageContainingAll(file.toString(), "UTF-8");
    }

    @ParameterizedTest
    @CsvSource({
        "tiny, is shorter than 16 characters",
        "new-token-0123456789 # Alice, contains whitespace",
        "new\u2013token-0123456789, contains the character U+2013"
    })
    void reportsLineAndReasonAtStartup(String line, String reason) throws IOException {
        var file = Files.writeString(directory.resolve("tokens"), "# Operators\n" + OLD + "\n" + line);
        assertThatThrownBy(() -> new TokenFile("key", file))
                .hasMessageContaining(file + "): line 3 " + reason)
                .hasMessageNotContaining(line);
    }
}
