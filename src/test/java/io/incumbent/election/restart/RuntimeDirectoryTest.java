package io.incumbent.election.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.time.TestTicker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how a process reads the restart file left by earlier processes, including after disk errors and when the file
 * was copied.
 */
class RuntimeDirectoryTest {

    private final TestTicker ticker = new TestTicker();
    private final FakeDisk disk = new FakeDisk();

    private static final class FakeDisk implements RestartFile {
        private byte[] content = {};
        private boolean failWrites;
        private boolean failClears;

        @Override
        public String fileId() {
            return "here";
        }

        @Override
        public byte[] read() {
            return content;
        }

        @Override
        public void write(byte[] bytes) throws IOException {
            if (failWrites) {
                throw new IOException("No space left on device");
            }
            content = bytes;
        }

        @Override
        public void clear() throws IOException {
            if (failClears) {
                throw new IOException("Input/output error");
            }
            content = new byte[0];
        }
    }

    private RuntimeDirectory startProcess(String instance) {
        var directory = new RuntimeDirectory(() -> Optional.of(disk), ticker);
        directory.initialize(instance);
        return directory;
    }

    @Test
    void remembersUnreleasedInstancesAcrossCrashLoop() {
        startProcess("a");
        startProcess("b");
        var third = startProcess("c");
        assertThat(third.crashedInstances()).containsExactly("a", "b");

        third.markReleased(third.crashedInstances());

        assertThat(startProcess("d").crashedInstances()).containsExactly("c");
    }

    @Test
    void dropsOldestInstancesAfterManyCrashes() {
        for (int i = 0; i < 20; i++) {
            startProcess("a-name-of-128-letters".repeat(6) + i);
        }

        assertThat(startProcess("z").crashedInstances())
                .hasSize(8)
                .last()
                .asString()
                .endsWith("19");
    }

    @Test
    void delaysReleaseUntilRecordedValidityPeriodEnds() {
        var first = startProcess("a");
        first.recordValidityPeriod(Duration.ofSeconds(8));
        ticker.advance(Duration.ofSeconds(3));
        first.recordValidityPeriod(Duration.ofSeconds(1));

        var second = startProcess("b");

        assertThat(second.releaseAt().remaining(ticker.nanos()))
                .isBetween(Duration.ofSeconds(5), Duration.ofMillis(5_100));
        assertThat(startProcess("c").releaseAt()).isEqualTo(second.releaseAt());
    }

    @Test
    void releasesImmediatelyWithoutRecordedValidityPeriod() {
        startProcess("a").recordValidityPeriod(Duration.ZERO);

        assertThat(startProcess("b").releaseAt().hasPassed(ticker.nanos())).isTrue();
    }

    @Test
    void nextProcessReleasesNothingAfterWriteFailure() {
        var first = startProcess("a");
        disk.failWrites = true;

        first.recordValidityPeriod(Duration.ofSeconds(8));

        disk.failWrites = false;
        assertThat(startProcess("b").crashedInstances()).isEmpty();
    }

    @Test
    void throwsWhenWritingAndClearingFileBothFail() {
        var first = startProcess("a");
        disk.failWrites = true;
        disk.failClears = true;

        assertThatThrownBy(() -> first.recordValidityPeriod(Duration.ofSeconds(8)))
                .isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> first.recordValidityPeriod(Duration.ofSeconds(8)))
                .isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void ignoresCorruptedOrCopiedRecord() {
        startProcess("a");
        var written = disk.content.clone();

        for (int i = 0; i < "here\n0\na\n".length(); i++) {
            disk.content = written.clone();
            disk.content[i] ^= 1;
            assertThat(RestartRecord.decode(disk.content, disk.fileId())).isEmpty();
        }
        assertThat(RestartRecord.decode(written, "there")).isEmpty();
        assertThat(RestartRecord.decode(written, "here")).isPresent();
    }

    @Test
    void ignoresLockedOrCopiedRestartFile(@TempDir Path directory) throws IOException {
        var file = LockedFile.open(Optional.of(directory.toString())).orElseThrow();
        file.write(new RestartRecord(List.of("a"), 5).encode(file.fileId()));
        // Reading opens and closes the file, which would release the lock if it were a POSIX record lock.
        Files.readString(directory.resolve("instance"));

        try (var log = new LogCapture(RuntimeDirectory.class)) {
            var second = new RuntimeDirectory(() -> LockedFile.open(Optional.of(directory.toString())), ticker);
            second.initialize("b");

            assertThat(second.crashedInstances()).isEmpty();
            assertThat(log.lines()).singleElement().asString().contains("another process has locked");
        }

        var otherDirectory = Files.createDirectory(directory.resolve("copy"));
        Files.copy(directory.resolve("instance"), otherDirectory.resolve("instance"));
        var copy = LockedFile.open(Optional.of(otherDirectory.toString())).orElseThrow();
        assertThat(RestartRecord.decode(copy.read(), copy.fileId())).isEmpty();
        assertThat(RestartRecord.decode(file.read(), file.fileId())).contains(new RestartRecord(List.of("a"), 5));
    }

    @Test
    void opensNoFileWhenDirectoryIsNotConfigured() throws IOException {
        assertThat(LockedFile.open(Optional.empty())).isEmpty();
    }
}
