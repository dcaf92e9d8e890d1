package io.incumbent.run.portable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a copy of glibc from loading the preloaded libraries and name service modules of another image, by overwriting
 * the strings with which it finds them. Each replacement has the same length, so that no address in the file changes.
 *
 * <p>glibc offers no alternative to patching: no option disables {@code /etc/ld.so.preload}, and
 * {@code __nss_configure_lookup} selects name services only for one database at a time, and only after it is called.
 */
final class LibraryIsolation {

    /** Since this version, the hosts file and DNS need no module. */
    private static final String REQUIRED_VERSION = "GLIBC_2.34\0";

    private LibraryIsolation() {}

    /** A path below /dev/null can never be opened, so the loader finds no libraries to preload. */
    static byte[] isolateLoader(Path loader) throws IOException {
        return replace(loader, read(loader), "/etc/ld.so.preload\0", "/dev/null/.preload\0");
    }

    static byte[] isolateLibc(Path libc) throws IOException {
        var content = read(libc);
        if (!content.contains(REQUIRED_VERSION)) {
            throw cannotIsolate(libc + " is not glibc 2.34 or later");
        }
        return replace(libc, content, "libnss_%s.so", "/dev/null/%s");
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private static byte[] replace(Path file, String content, String target, String replacement) throws IOException {
        if (!content.contains(target)) {
            throw cannotIsolate(file + " does not contain the string \"" + target.replace("\0", "") + "\"");
        }
        return content.replace(target, replacement).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static IOException cannotIsolate(String cause) {
        return new IOException("cannot isolate the C library from the application's image, because " + cause
                + ". Run copy-to in an image with a standard glibc 2.34 or later, such as Incumbent's native image.");
    }
}
