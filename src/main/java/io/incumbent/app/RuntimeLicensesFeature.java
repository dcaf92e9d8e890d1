package io.incumbent.app;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import org.graalvm.nativeimage.hosted.Feature;

/**
 * Saves the licenses of the JDK and GraalVM that are compiled into the native binary, for the third-party notices. It
 * runs inside the native compiler, which may use a different JDK than Maven, or run in a container.
 */
public final class RuntimeLicensesFeature implements Feature {

    @Override
    public void afterRegistration(AfterRegistrationAccess access) {
        var home = Path.of(System.getProperty("java.home"));
        try (var files = Files.newDirectoryStream(home, "{*LICENSE*,NOTICE*,release}")) {
            for (var file : files) {
                save(home, file);
            }
            save(home, home.resolve("legal"));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot save the licenses of the JDK in " + home, e);
        }
    }

    private static void save(Path home, Path fileOrDirectory) throws IOException {
        try (var files = Files.walk(fileOrDirectory, FileVisitOption.FOLLOW_LINKS)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var copy = Path.of("runtime-licenses").resolve(home.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.write(copy, Files.readAllBytes(file));
            }
        }
    }
}
