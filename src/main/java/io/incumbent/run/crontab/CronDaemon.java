package io.incumbent.run.crontab;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects that the host's own cron daemon runs a crontab. It lists the processes only for a file that is in one of
 * cron's locations, so the usual cost is a few small directories.
 *
 * @param root the root directory of the host
 */
record CronDaemon(Path root) {

    private static final String SYSTEM_CRONTAB = "etc/crontab";
    private static final String SPOOL = "var/spool/cron";

    /** Where Debian's cron, cronie (including SUSE's build) and BusyBox look for crontabs. */
    private static final List<String> DIRECTORIES =
            List.of("etc/cron.d", "etc/crontabs", SPOOL, SPOOL + "/crontabs", SPOOL + "/tabs");

    /** The start of {@code /proc/PID/stat}, unless the process is a zombie. */
    private static final Pattern RUNNING_DAEMON = Pattern.compile("\\d+ \\(crond?\\) [^ZX] ");

    Optional<String> conflictWith(Path file) {
        var key = keyOf(file);
        if (key.isEmpty()) {
            return Optional.empty();
        }
        var locations = candidates(file).stream()
                .filter(candidate -> keyOf(candidate).equals(key))
                .toList();
        if (locations.isEmpty()) {
            return Optional.empty();
        }
        return list(root.resolve("proc")).stream()
                .filter(CronDaemon::isDaemon)
                .flatMap(process -> locations.stream().filter(location -> sees(process, location, key.get())))
                .findFirst()
                .map(location -> describe(file, location));
    }

    /** Includes the file's own names, because a user may be able to enter a spool directory but not to list it. */
    private List<Path> candidates(Path file) {
        var candidates = new ArrayList<Path>();
        candidates.add(root.resolve(SYSTEM_CRONTAB));
        DIRECTORIES.forEach(directory -> candidates.addAll(list(root.resolve(directory))));
        for (var path : List.of(file.toAbsolutePath().normalize(), realPathOf(file))) {
            if (path.startsWith(root.resolve(SPOOL))
                    || DIRECTORIES.stream()
                            .anyMatch(directory -> root.resolve(directory).equals(path.getParent()))) {
                candidates.add(path);
            }
        }
        return candidates;
    }

    private static boolean isDaemon(Path process) {
        try {
            return Character.isDigit(String.valueOf(process.getFileName()).charAt(0))
                    && RUNNING_DAEMON
                            .matcher(Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1))
                            .lookingAt();
        } catch (IOException _) {
            return false; // The process has exited.
        }
    }

    /** A daemon in a container has its own root directory. If that is inaccessible, assume that it sees the file. */
    private boolean sees(Path process, Path location, Object key) {
        var view = process.resolve("root").resolve(root.relativize(location));
        try {
            return key.equals(
                    Files.readAttributes(view, BasicFileAttributes.class).fileKey());
        } catch (NoSuchFileException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    private static String describe(Path file, Path location) {
        if (location.equals(file.toAbsolutePath().normalize())) {
            return ("the cron daemon of this host also reads %s, so its jobs would run twice. Move the file to a"
                            + " directory that cron does not read, such as /etc/incumbent.")
                    .formatted(file);
        }
        return ("the cron daemon of this host also reads %s, as %s, so its jobs would run twice. Keep the file only in"
                        + " a directory that cron does not read, such as /etc/incumbent.")
                .formatted(file, location);
    }

    /** Returns the device and inode, which all links to a file have in common. */
    private static Optional<Object> keyOf(Path file) {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Path realPathOf(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException _) {
            return file;
        }
    }

    private static List<Path> list(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var stream = Files.newDirectoryStream(directory)) {
            var entries = new ArrayList<Path>();
            stream.forEach(entries::add);
            return List.copyOf(entries);
        } catch (IOException | DirectoryIteratorException _) {
            return List.of();
        }
    }
}
