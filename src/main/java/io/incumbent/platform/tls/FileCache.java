package io.incumbent.platform.tls;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.function.Supplier;
import org.apache.commons.lang3.function.FailableSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches a value that is loaded from certificate files, and reloads it when they change. If the new files are invalid,
 * as they are after a certificate has been replaced but before its key has, the previous value stays in use.
 */
final class FileCache<T> {

    private static final Log LOG = Log.of(ReloadingTls.class);

    private final Supplier<List<Path>> files;
    private final FailableSupplier<T, IOException> loader;
    private List<String> lastFingerprint = List.of();
    private @Nullable T current;

    FileCache(Supplier<List<Path>> files, FailableSupplier<T, IOException> loader) {
        this.files = files;
        this.loader = loader;
    }

    /** @throws IOException if the files have never been loaded successfully */
    synchronized T get() throws IOException {
        var paths = files.get();
        var fingerprint = paths.stream().map(FileCache::fingerprint).toList();
        var previous = current;
        if (previous != null && fingerprint.equals(lastFingerprint)) {
            return previous;
        }
        lastFingerprint = fingerprint;
        try {
            var loaded = loader.get();
            if (previous != null) {
                LOG.info(LogMessage.of("TLS certificate files changed and were reloaded")
                        .with("files", paths));
            }
            current = loaded;
            return loaded;
        } catch (IOException e) {
            if (previous == null) {
                throw e;
            }
            LOG.warn(LogMessage.of(
                            "TLS certificate files changed but cannot be loaded; keeping the previous certificates")
                    .with("error", e.getMessage()));
            return previous;
        }
    }

    /** Includes the inode, which reveals a swapped symbolic link even if the size and the time are unchanged. */
    private static String fingerprint(Path file) {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.fileKey() + " " + attributes.lastModifiedTime() + " " + attributes.size() + " "
                    + Files.isReadable(file);
        } catch (IOException _) {
            return "missing";
        }
    }
}
