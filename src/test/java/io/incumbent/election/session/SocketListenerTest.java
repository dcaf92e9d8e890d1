package io.incumbent.election.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
class SocketListenerTest {

    @TempDir
    private Path directory;

    @Test
    void logsTheCauseOnceUntilTheDirectoryIsRecreated() throws IOException {
        var path = directory.resolve("s");
        try (var log = new LogCapture(SocketListener.class);
                var selector = Selector.open();
                var listener = new SocketListener(path, selector)) {
            Files.delete(path);
            Files.delete(directory);
            listener.restore();
            listener.restore();
            Files.createDirectory(directory);
            listener.restore();
            listener.restore();

            SocketChannel.open(UnixDomainSocketAddress.of(path)).close();
            listener.accept().orElseThrow().close();
            assertThat(log.lines())
                    .satisfiesExactly(
                            line -> assertThat(line).contains("cannot restore", "the directory does not exist"),
                            line -> assertThat(line).contains("restored the session socket"));
        }
        assertThat(path).doesNotExist();
    }

    @Test
    void neverReplacesOrDeletesAnotherListenersSocket() throws IOException {
        var path = directory.resolve("s");
        try (var selector = Selector.open()) {
            var listener = new SocketListener(path, selector);
            Files.delete(path);
            try (var other = SocketFile.listen(path, selector)) {
                listener.restore();
                listener.close();

                assertThat(other.isInPlace()).isTrue();
            }
        }
    }
}
