package io.incumbent.election.session;

import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps listening on a path, even if the file is deleted or its directory is recreated. It is not thread-safe. */
final class SocketListener implements Closeable {

    private static final Log LOG = Log.of(SocketListener.class);

    private final Path path;
    private final Selector selector;
    private SocketFile file;
    private Optional<String> loggedCause = Optional.empty();

    SocketListener(Path path, Selector selector) {
        this.path = path;
        this.selector = selector;
        this.file = SocketFile.listen(path, selector);
    }

    Optional<SocketChannel> accept() throws IOException {
        return Optional.ofNullable(file.server().accept());
    }

    /** Binds again if the path no longer leads to the socket. Accepted connections are not affected. */
    void restore() {
        try {
            if (!file.isInPlace()) {
                var lost = file;
                file = SocketFile.listen(path, selector);
                lost.close();
                LOG.warn(LogMessage.of("restored the session socket, which was deleted or replaced")
                        .with("path", path));
            }
            loggedCause = Optional.empty();
        } catch (ConfigurationException | IOException e) {
            var cause = Optional.of(Causes.message(e));
            if (!cause.equals(loggedCause)) {
                loggedCause = cause;
                LOG.error("cannot restore the session socket, so no application can attach; retrying. " + cause.get());
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
