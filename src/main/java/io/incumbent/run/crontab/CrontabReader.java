package io.incumbent.run.crontab;

import io.incumbent.platform.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;

/** Reads a crontab, after verifying that doing so cannot block or exhaust the memory. */
final class CrontabReader {

    static final int MAX_BYTES = 1024 * 1024;

    private CrontabReader() {}

    static String read(Path path) throws CrontabException {
        try {
            verify(path, Files.readAttributes(path, PosixFileAttributes.class));
            return TextFile.read(path);
        } catch (IOException e) {
            throw new CrontabException("cannot read the crontab %s: %s.".formatted(path, TextFile.describe(e)));
        }
    }

    private static void verify(Path path, PosixFileAttributes file) throws CrontabException {
        if (file.isDirectory()) {
            throw new CrontabException(path + " is a directory. Specify one crontab file.");
        }
        if (!file.isRegularFile()) {
            throw new CrontabException(
                    path + " is not a regular file, so it cannot be reloaded. Save the crontab to a file.");
        }
        if (file.size() > MAX_BYTES) {
            throw new CrontabException(path + " exceeds the limit of 1 MiB. Move long commands into scripts.");
        }
        if (file.permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new CrontabException(
                    "%s is writable by all users, so any of them could run commands. Run 'chmod o-w %s'."
                            .formatted(path, path));
        }
    }
}
