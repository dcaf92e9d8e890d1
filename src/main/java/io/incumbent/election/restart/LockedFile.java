package io.incumbent.election.restart;

import io.incumbent.platform.os.Descriptors;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The {@code instance} file in a runtime directory, locked until this process exits. The lock is a {@code flock} on a
 * descriptor that is never closed. Java's file locks are unsuitable because they are POSIX locks, which are released
 * when the process closes any descriptor for the file.
 */
public final class LockedFile implements RestartFile {

    /**
     * File systems whose locks are held by the local kernel. A lock on a network file system can be lost while the
     * process is still running.
     */
    public static final Set<String> LOCAL_FILE_SYSTEMS =
            Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "overlay", "tmpfs");

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** The time namespace is part of the file ID, because each namespace has its own boot-time clock. */
    private static final Path TIME_NAMESPACE = Path.of("/proc/self/ns/time");

    private final RandomAccessFile file;
    private final String fileId;

    private LockedFile(RandomAccessFile file, String fileId) {
        this.file = file;
        this.fileId = fileId;
    }

    /**
     * Opens and locks the file in the given directory, or returns empty if no directory is configured.
     *
     * @throws IOException if the directory cannot be used
     */
    public static Optional<RestartFile> open(Optional<String> directory) throws IOException {
        return directory.isEmpty() ? Optional.empty() : Optional.of(open(Path.of(directory.get())));
    }

    private static LockedFile open(Path directory) throws IOException {
        var path = directory.resolve("instance");
        // Check the file itself if it exists, because it may be a link to another file system.
        var type = Files.getFileStore(Files.exists(path) ? path : directory).type();
        if (!LOCAL_FILE_SYSTEMS.contains(type)) {
            throw new IOException("file locks are not reliable on a file system of type " + type);
        }
        if (!Files.exists(path)) {
            Files.createFile(path);
        }
        // Reopen the file through its descriptor, because the path may have been replaced since the file was locked.
        var locked = Path.of("/proc/self/fd/" + lock(path));
        return new LockedFile(new RandomAccessFile(locked.toFile(), "rw"), fileIdOf(locked));
    }

    /** Locks the file and returns its descriptor, which must never be closed. */
    private static int lock(Path path) throws IOException {
        OptionalInt descriptor;
        boolean locked;
        try {
            descriptor = Descriptors.open(path);
            locked = descriptor.isPresent() && Descriptors.tryLock(descriptor.getAsInt());
        } catch (RuntimeException | Error e) {
            // A native image that was built without these functions throws an Error.
            throw new IOException("cannot call native code to lock the file: " + e, e);
        }
        if (descriptor.isEmpty()) {
            throw new IOException("cannot open " + path + " for writing");
        }
        if (!locked) {
            throw new IOException("another process has locked " + path);
        }
        return descriptor.getAsInt();
    }

    private static String fileIdOf(Path file) throws IOException {
        var clock = Files.isSymbolicLink(TIME_NAMESPACE) ? Files.readSymbolicLink(TIME_NAMESPACE) : "";
        var key = Files.readAttributes(file, BasicFileAttributes.class).fileKey(); // device and inode
        return Files.readString(BOOT_ID).strip() + " " + clock + " " + key;
    }

    @Override
    public String fileId() {
        return fileId;
    }

    @Override
    public byte[] read() throws IOException {
        var bytes = new byte[(int) Math.min(file.length(), RestartRecord.SIZE_BYTES)];
        file.seek(0);
        file.readFully(bytes);
        return bytes;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        file.seek(0);
        file.write(bytes);
    }

    @Override
    public void clear() throws IOException {
        file.setLength(0);
    }
}
