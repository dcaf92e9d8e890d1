package io.incumbent.run.portable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code PortableCopyTest} covers the real libraries. */
class LibraryIsolationTest {

    @TempDir
    private Path directory;

    private Path library(String content) throws IOException {
        return Files.writeString(directory.resolve("library"), content, StandardCharsets.ISO_8859_1);
    }

    @Test
    void changesOnlyTheString() throws IOException {
        assertThat(LibraryIsolation.isolateLibc(library("\377GLIBC_2.34\0libnss_%s.so%s\0")))
                .asString(StandardCharsets.ISO_8859_1)
                .isEqualTo("\377GLIBC_2.34\0/dev/null/%s%s\0");
    }

    @Test
    void rejectsOldGlibc() {
        assertThatThrownBy(() -> LibraryIsolation.isolateLibc(library("GLIBC_2.33\0libnss_%s.so%s\0")))
                .hasMessageContainingAll("cannot isolate", "library is not glibc 2.34 or later", "native image");
    }

    @Test
    void rejectsLibraryWithoutTheString() {
        assertThatThrownBy(() -> LibraryIsolation.isolateLibc(library("GLIBC_2.34\0libnss_\0")))
                .hasMessageContainingAll("cannot isolate", "\"libnss_%s.so\"");
        assertThatThrownBy(() -> LibraryIsolation.isolateLoader(library("/usr/etc/preload\0")))
                .hasMessageContainingAll("cannot isolate", "\"/etc/ld.so.preload\"");
    }
}
