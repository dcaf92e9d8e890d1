package io.incumbent.election.session;

import io.incumbent.platform.logging.Causes;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates the file of the session socket. */
public final class SocketFile {

    /** Connecting requires write permission, so the instance's user and the file's group may attach. */
    private static final String PERMISSIONS = "rw-rw----";

    /** The limit of the JDK on Linux. */
    private static final int MAX_PATH_BYTES = 106;

    private static final int S_IFMT = 0xF000;
    private static final int S_IFSOCK = 0xC000;

    private SocketFile() {}

    /**
     * Listens on the path. A socket that a crashed process has left behind is replaced.
     *
     * @throws ConfigurationException if the path cannot be used
     */
    static ServerSocketChannel listen(Path path) {
        try {
            validate(path);
            removeIfStale(path);
            var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                server.bind(UnixDomainSocketAddress.of(path), SessionSocket.MAX_SESSIONS);
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(PERMISSIONS));
                return server;
            } catch (IOException e) {
                server.close();
                throw e;
            }
        } catch (IOException e) {
            throw invalid(path, Causes.message(e) + ". Make the directory writable for Incumbent's user.");
        }
    }

    /**
     * Checks the path without changing anything, and without connecting to an existing socket.
     *
     * @throws ConfigurationException if the path cannot be used
     */
    public static void validate(Path path) throws IOException {
        if (path.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
            throw invalid(
                    path,
                    "the path of a socket cannot be longer than " + MAX_PATH_BYTES + " bytes. Choose a shorter one.");
        }
        var directory = path.toAbsolutePath().getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            throw invalid(path, "the directory does not exist. Create it, and make it writable for Incumbent's user.");
        }
        // Connecting to a device or a FIFO is refused in the same way as connecting to a stale socket.
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                && ((int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS) & S_IFMT) != S_IFSOCK) {
            throw invalid(path, "the file exists and is not a socket. Name a file that does not exist yet.");
        }
        if (directory != null && !Files.isWritable(directory)) {
            throw invalid(path, "the directory is not writable. Make it writable for Incumbent's user.");
        }
    }

    private static void removeIfStale(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (var probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false); // The backlog of a suspended process may be full.
            probe.connect(UnixDomainSocketAddress.of(path));
        } catch (ConnectException _) {
            Files.delete(path);
            return;
        }
        throw invalid(path, "another process is listening on it. Give each instance its own socket.");
    }

    private static ConfigurationException invalid(Path path, String problem) {
        return new ConfigurationException("incumbent.application.socket (" + path + ") cannot be used: " + problem);
    }
}
