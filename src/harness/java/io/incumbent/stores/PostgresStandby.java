package io.incumbent.stores;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.SQLException;
import java.util.Set;
import java.util.UUID;

/** A hot standby that is created from a base backup of a running server. */
public final class PostgresStandby implements AutoCloseable {

    private static final Set<String> EXCLUDED_FILES =
            Set.of("postmaster.pid", "postmaster.opts", "epg-lock", "server.log");

    private final PostgresDataDirectory files;
    private final int port;

    private PostgresStandby(PostgresDataDirectory files, int port) {
        this.files = files;
        this.port = port;
    }

    static PostgresStandby of(PostgresServer primary, PostgresDataDirectory files) {
        var directory = files.dataDirectory().resolveSibling("" + UUID.randomUUID());
        try {
            backUp(primary.url(), files.dataDirectory(), directory);
            follow(directory, "127.0.0.1", primary.port());
            int port = Ports.free();
            var standby = new PostgresStandby(files.withDirectoryAndPort(directory, port), port);
            standby.files.start();
            return standby;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a URL for the same database as {@code primaryUrl}, but on this standby. */
    public String url(String primaryUrl) {
        return primaryUrl.replaceFirst(":\\d+/", ":" + port + "/");
    }

    public int port() {
        return port;
    }

    /** Promotes the standby, so that it accepts writes and stops following the former primary. */
    public void promote() {
        PostgresServer.execute("jdbc:postgresql://127.0.0.1:" + port + "/postgres", "SELECT pg_promote()");
    }

    @Override
    public void close() {
        files.stop("immediate");
        files.delete();
    }

    /** Configures a base backup to stream from the given primary. */
    static void follow(Path directory, String host, int port) throws IOException {
        Files.createFile(directory.resolve("standby.signal"));
        Files.writeString(
                directory.resolve("postgresql.auto.conf"),
                "\nprimary_conninfo = 'host=%s port=%d user=%s'\n".formatted(host, port, PostgresServer.USER),
                StandardOpenOption.APPEND);
    }

    static void backUp(String primaryUrl, Path from, Path to) throws SQLException, IOException {
        try (var connection = PostgresServer.connect(primaryUrl);
                var statement = connection.createStatement()) {
            statement.execute("SELECT pg_backup_start('standby', fast => true)");
            copy(from, to);
            try (var label =
                    statement.executeQuery("SELECT labelfile FROM pg_backup_stop(wait_for_archive => false)")) {
                label.next();
                Files.writeString(to.resolve("backup_label"), label.getString(1));
            }
        }
    }

    static void copy(Path from, Path to) throws IOException {
        Files.walkFileTree(from, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                var copy = to.resolve(from.relativize(directory));
                Files.createDirectories(copy);
                Files.setPosixFilePermissions(copy, Files.getPosixFilePermissions(directory));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (!EXCLUDED_FILES.contains(file.getFileName().toString())) {
                    try {
                        Files.copy(file, to.resolve(from.relativize(file)));
                    } catch (NoSuchFileException e) {
                        return FileVisitResult.CONTINUE;
                    }
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                if (e instanceof NoSuchFileException) {
                    // A backup tolerates deleted files, because WAL replay covers them.
                    return FileVisitResult.CONTINUE;
                }
                throw e;
            }
        });
    }
}
