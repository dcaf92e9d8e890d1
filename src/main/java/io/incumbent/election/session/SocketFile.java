package io.incumbent.election.session;

import io.incumbent.platform.logging.Causes;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** A listening Unix domain socket and its file. */
public final class SocketFile implements Closeable {

    /** Connecting requires write permission, so the instance's user and the file's group may attach. */
    private static final String PERMISSIONS = "rw-rw----";

    /** The longest socket path that the JDK accepts on Linux. */
    private static final int MAX_PATH_BYTES = 106;

    private static final int S_IFMT = 0xF000;
    private static final int S_IFSOCK = 0xC000;

    private final Path path;
    private final ServerSocketChannel server;

    /** The device and inode of the file. The open socket keeps the inode from being reused. */
    private final Object identity;

    private SocketFile(Path path, ServerSocketChannel server) throws IOException {
        this.path = path;
        this.server = server;
        this.identity = identity(path);
    }

    /**
     * Listens on the path, and registers with the selector. A socket that a crashed process has left is replaced.
     *
     * @throws ConfigurationException if the path cannot be used
     */
    static SocketFile listen(Path path, Selector selector) {
        try {
            validate(path);
            removeIfStale(path);
            var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                server.bind(UnixDomainSocketAddress.of(path), SessionSocket.MAX_SESSIONS);
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(PERMISSIONS));
                server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
                return new SocketFile(path, server);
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
        // A device or a FIFO refuses connections just like a stale socket, so it would be deleted as one.
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !isSocket(path)) {
            throw invalid(path, "the file exists and is not a socket. Name a file that does not exist yet.");
        }
        if (directory != null && !Files.isWritable(directory)) {
            throw invalid(path, "the directory is not writable. Make it writable for Incumbent's user.");
        }
    }

    private static boolean isSocket(Path path) throws IOException {
        int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        return (mode & S_IFMT) == S_IFSOCK;
    }

    ServerSocketChannel server() {
        return server;
    }

    /** Returns whether the path still leads to this socket. */
    boolean isInPlace() {
        try {
            return identity.equals(identity(path));
        } catch (IOException _) {
            return false;
        }
    }

    /** Deletes the file unless it was replaced. The socket closes last, so no other instance can bind in between. */
    @Override
    public void close() throws IOException {
        try (server) {
            if (isInPlace()) {
                Files.deleteIfExists(path);
            }
        }
    }

    private static Object identity(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
    }

    private static void removeIfStale(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (var probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false); // A blocking connect would hang if the listener's backlog is full.
            probe.connect(UnixDomainSocketAddress.of(path));
        } catch (ConnectException _) {
            Files.delete(path); // No process is listening.
            return;
        }
        throw invalid(path, "another process is listening on it. Give each instance its own socket.");
    }

    private static ConfigurationException invalid(Path path, String problem) {
        return new ConfigurationException("incumbent.application.socket (" + path + ") cannot be used: " + problem);
    }
}
