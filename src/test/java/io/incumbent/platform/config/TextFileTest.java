package io.incumbent.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"pässword", "\uFEFFpässword\r\n", "pässword\r"})
    void readsSecretWithoutByteOrderMarkAndLineBreak(String text) throws IOException {
        var file = Files.writeString(directory.resolve("password"), text);
        assertThat(new SecretFile("key", file.toString()).read()).isEqualTo("pässword");
    }

    /** Only the first of these encodings writes a byte order mark. */
    @ParameterizedTest
    @CsvSource({"UTF-16, password", "UTF-16LE, password", "UTF-32BE, password", "ISO-8859-1, pässword"})
    void namesFileThatIsNotUtf8(Charset charset, String text) throws IOException {
        var file = Files.writeString(directory.resolve("password"), text, charset);
        assertThatThrownBy(() -> TextFile.read(file)).hasMessageContainingAll(file.toString(), "as UTF-8");
    }

    @Test
    void reportsWhySecretFileIsUnusable() throws IOException {
        var file = directory.resolve("password");
        assertThatThrownBy(() -> new SecretFile("key", file.toString())).hasMessageEndingWith("(no such file)");
        Files.writeString(file, "\uFEFF\r\n");
        assertThatThrownBy(() -> new SecretFile("key", file.toString())).hasMessageEndingWith("(the file is empty)");
    }
}
