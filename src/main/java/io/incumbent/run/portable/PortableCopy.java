package io.incumbent.run.portable;

import io.incumbent.platform.config.TextFile;
import io.incumbent.run.process.ElfLoader;
import io.incumbent.run.process.PortableLayout;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Copies the native binary together with its dynamic loader, its libraries and a static entry point. The result loads
 * no code from the image that it runs in, so that image can have any C library, or none.
 */
public final class PortableCopy {

    /** The resource that {@link EntryPointFeature} creates. */
    static final String ENTRY_POINT = "portable/entry";

    /** Java loads these by name to look up foreign functions. Preloading them makes the loader list them too. */
    private static final String LOADED_BY_NAME = "libc.so.6 libm.so.6 libdl.so.2";

    /** Matches a line such as {@code libz.so.1 => /lib/libz.so.1 (0x7f3a)}, and captures the name and the file. */
    private static final Pattern LISTED_LIBRARY = Pattern.compile("\\s(lib\\S+) => (/.+) \\(0x");

    private static final String LIBC = "libc.so.6";

    private PortableCopy() {}

    /** Writes the copy, and replaces an earlier one. The message of an exception is meant for the user. */
    public static void write(Path directory) throws IOException {
        var entryPoint = readEntryPoint();
        if (PortableLayout.current().isPresent()) {
            throw new IOException("this is already a portable copy. Copy its directory instead.");
        }
        var binary = PortableLayout.runningBinary();
        var loader = Path.of(ElfLoader.of("/proc/self/exe")
                .orElseThrow(() -> new IOException("this binary is statically linked. Copy the file itself instead.")));
        var libraries = listLibraries(loader, binary);
        var copy = PortableLayout.in(directory.toAbsolutePath());
        if (copy.libraries().toString().matches("(?s).*[:;$].*")) {
            throw new IOException("libraries cannot be loaded from a path with :, ; or $. Specify another directory.");
        }
        var libc = libraries.getOrDefault(LIBC, loader); // Without glibc, the next line rejects the loader.
        var isolatedLibc = LibraryIsolation.isolateLibc(libc);
        var isolatedLoader = LibraryIsolation.isolateLoader(loader);
        try {
            createDirectories(copy.libraries());
            for (var library : libraries.entrySet()) {
                install(
                        library.getKey().equals(LIBC)
                                ? new ByteArrayInputStream(isolatedLibc)
                                : Files.newInputStream(library.getValue()),
                        copy.libraries().resolve(library.getKey()));
            }
            install(new ByteArrayInputStream(isolatedLoader), copy.loader());
            install(Files.newInputStream(binary), copy.binary());
            install(new ByteArrayInputStream(entryPoint), copy.entryPoint());
        } catch (IOException e) {
            throw new IOException(
                    "cannot copy to " + directory + " (" + TextFile.describe(e) + ")."
                            + " Specify a directory that this user can write to, with 150 MB of free space.",
                    e);
        }
    }

    private static byte[] readEntryPoint() throws IOException {
        try (var resource = PortableCopy.class.getResourceAsStream("/" + ENTRY_POINT)) {
            if (resource == null) {
                throw new IOException("only the native binary for Linux can be copied. Use Incumbent's native image.");
            }
            return resource.readAllBytes();
        }
    }

    /** Asks the loader for the name and the file of each library, as {@code ldd} does. */
    private static Map<String, Path> listLibraries(Path loader, Path binary) throws IOException {
        var builder = new ProcessBuilder(loader.toString(), "--list", binary.toString()).redirectErrorStream(true);
        builder.environment().put("LD_PRELOAD", LOADED_BY_NAME);
        var process = builder.start();
        var output = process.inputReader(StandardCharsets.UTF_8).readAllAsString();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("cannot list the libraries of " + binary + ": " + output.strip());
        }
        return LISTED_LIBRARY
                .matcher(output)
                .results()
                .collect(Collectors.toMap(match -> match.group(1), match -> Path.of(match.group(2))));
    }

    private static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            if (Files.exists(directory)) {
                throw new IOException(directory + " is not a directory");
            }
            createDirectories(Objects.requireNonNull(directory.getParent()));
            allowEveryUser(Files.createDirectory(directory));
        }
    }

    /** Replaces the file in one step, because an init container can run again while the copy is in use. */
    private static void install(InputStream content, Path file) throws IOException {
        var partial = file.resolveSibling(file.getFileName() + ".partial");
        try (content) {
            Files.copy(content, partial, StandardCopyOption.REPLACE_EXISTING);
            allowEveryUser(partial);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private static void allowEveryUser(Path path) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
