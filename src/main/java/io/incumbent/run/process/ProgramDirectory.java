package io.incumbent.run.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.os.Descriptors;
import io.incumbent.platform.os.StartupMemory;
import java.io.File;
import java.util.ArrayList;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which the program starts: the one in which Incumbent was started, looked up by name at each start.
 * Inheriting it would keep a standby in an old release after a deployment has moved a symbolic link.
 *
 * @param path the absolute path as raw bytes (see {@link Launch}). It is empty if Incumbent cannot reach its working
 *     directory by name, as after {@code sudo -u} in a private directory. The program then inherits the directory.
 */
public record ProgramDirectory(Optional<String> path) {

    public static final ProgramDirectory INHERITED = new ProgramDirectory(Optional.empty());

    private static final String PWD = "PWD=";

    private static @Nullable ProgramDirectory atStartup;

    /** Determines the directory. Later calls return the same result, because the links may have moved by then. */
    public static synchronized ProgramDirectory capture(String program) {
        if (atStartup == null) {
            var pwd = StartupMemory.variables(ISO_8859_1).stream()
                    .filter(variable -> variable.startsWith(PWD))
                    .map(variable -> variable.substring(PWD.length()))
                    .findFirst();
            atStartup = Descriptors.realPath(".")
                    .filter(ProgramDirectory::canEnter)
                    .map(physical -> named(physical, pwd, program))
                    .orElse(INHERITED);
        }
        return atStartup;
    }

    /**
     * Finds the name by which the user knows a directory, because the kernel remembers no symbolic links. A shell
     * passes that name in {@code PWD}. systemd and container runtimes do not, but the program's path often has it.
     *
     * @param physical the path of the directory without symbolic links
     */
    private static ProgramDirectory named(String physical, Optional<String> pwd, String program) {
        var names = new ArrayList<String>();
        pwd.ifPresent(names::add);
        for (int end = program.lastIndexOf('/'); end > 0; end = program.lastIndexOf('/', end - 1)) {
            names.add(program.substring(0, end));
        }
        // A shell that inherits no PWD, such as the launcher script's, sets it to the physical path.
        var logical = names.stream()
                .filter(name -> name.startsWith("/") && !name.equals(physical))
                .filter(name -> !(name + "/").contains("/./") && !(name + "/").contains("/../"))
                .filter(name -> Descriptors.realPath(name).equals(Optional.of(physical)))
                .findFirst();
        return new ProgramDirectory(Optional.of(logical.orElse(physical)));
    }

    private static boolean canEnter(String directory) {
        return Descriptors.exists(directory + "/.");
    }

    /** @throws CommandLineException if the directory is missing */
    void check() {
        if (path.isPresent() && !canEnter(path.get())) {
            throw new CommandLineException(
                    CommandLineException.NOT_FOUND,
                    "the working directory " + path.get() + " was not found, or is not accessible.");
        }
    }

    /** Returns the path at which this process finds a file that the program knows by the given name. */
    String resolve(String file) {
        return path.isEmpty() || file.startsWith("/") ? file : path.get() + "/" + file;
    }

    /** Returns the directory for a {@link ProcessBuilder}, unless it is missing or Java cannot represent its name. */
    public Optional<File> asFile() {
        return path.map(raw -> new File(new String(raw.getBytes(ISO_8859_1), UTF_8)))
                .filter(File::isDirectory);
    }
}
