package io.incumbent.run.process;

import io.incumbent.platform.os.Kernel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The files of a portable copy of the native binary, which brings its own dynamic loader and libraries. The names must
 * match those in {@code portable/entry.c}.
 *
 * @param libraries the directory with everything but the entry point
 */
public record PortableLayout(Path libraries) {

    private static final String LIBRARY_PATH = "--library-path";

    public static PortableLayout in(Path directory) {
        return new PortableLayout(directory.resolve("lib"));
    }

    /** Returns the copy that this process runs from, if any. */
    public static Optional<PortableLayout> current() {
        if (!Kernel.isAvailable()) {
            return Optional.empty();
        }
        // The entry point of a copy executes: LOADER --library-path LIBRARIES BINARY ARGUMENTS...
        var words = Kernel.readProcSelf("cmdline", StandardCharsets.UTF_8);
        if (words.size() < 4 || !words.get(1).equals(LIBRARY_PATH)) {
            return Optional.empty();
        }
        var layout = new PortableLayout(Path.of(words.get(2)));
        return layout.loaderArguments().equals(words.subList(1, 4)) ? Optional.of(layout) : Optional.empty();
    }

    /** Returns the native binary or the JVM's launcher. In a copy, /proc/self/exe would name the loader. */
    public static Path runningBinary() throws IOException {
        var copy = current();
        return copy.isPresent() ? copy.get().binary() : Files.readSymbolicLink(Path.of("/proc/self/exe"));
    }

    public Path entryPoint() {
        return libraries.resolveSibling("incumbent");
    }

    /** The dynamic loader's file name becomes the name of the process. */
    public Path loader() {
        return libraries.resolve("incumbent");
    }

    public Path binary() {
        return libraries.resolve("incumbent-binary");
    }

    /** Returns the arguments that make the loader run the binary. */
    public List<String> loaderArguments() {
        return List.of(LIBRARY_PATH, libraries.toString(), binary().toString());
    }
}
