package io.incumbent.run.crontab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.incumbent.NeedsRoot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class CrontabFileTest {

    @TempDir
    private Path directory;

    @Test
    void readsFileThroughLinkAndWithoutByteOrderMark() throws Exception {
        var link = Files.createSymbolicLink(directory.resolve("link"), write("\uFEFF@daily größe"));
        var file = new CrontabFile(link, false);

        assertThat(file.read()).isEqualTo("@daily größe");
        assertThat(file.parse(file.read()).jobs()).hasSize(1);
        assertThat(file.conflict()).isEmpty();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void rejectsOtherThanRegularFile() throws Exception {
        var fifo = directory.resolve("fifo");
        assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor())
                .isZero();

        assertRejected(fifo, "not a regular file");
        assertRejected(Path.of("/dev/zero"), "not a regular file");
        assertRejected(directory, "is a directory");
        assertRejected(directory.resolve("missing"), "no such file");
    }

    @Test
    void limitsSize() throws Exception {
        var text = "#".repeat(CrontabReader.MAX_BYTES);
        var file = new CrontabFile(write(text), false);

        assertThat(file.parse(file.read()).jobs()).isEmpty();
        assertRejected(write(text + "#"), "1 MiB");
    }

    @Test
    void rejectsFileThatOthersCanWrite() throws IOException {
        assertRejected(Files.setPosixFilePermissions(write(""), PosixFilePermissions.fromString("rw-r--rw-")), "o-w");
    }

    @Test
    void rejectsOtherEncodings() throws IOException {
        assertRejected(Files.writeString(write(""), "@daily a", StandardCharsets.UTF_16LE), "UTF-8");
        assertRejected(Files.writeString(write(""), "@daily größe", StandardCharsets.ISO_8859_1), "UTF-8");
    }

    @Test
    @NeedsRoot
    void warnsIfRootRunsFileOfAnotherUser() throws Exception {
        var path = write("");
        assertThat(new CrontabFile(path, false).parse("").warnings()).isEmpty();

        Files.setAttribute(path, "unix:uid", 4711);

        assertThat(new CrontabFile(path, false).parse("").warnings())
                .singleElement()
                .asString()
                .contains("run as root");
        assertThat(new CrontabFile(path, true).parse("").warnings()).isEmpty();
    }

    private Path write(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "jobs", ""), text);
    }

    private static void assertRejected(Path path, String reason) {
        assertThatExceptionOfType(CrontabException.class)
                .isThrownBy(new CrontabFile(path, false)::read)
                .withMessageContainingAll(path.toString(), reason);
    }
}
