package io.incumbent.run.process;

import static io.incumbent.platform.os.Descriptors.O_APPEND;
import static io.incumbent.platform.os.Descriptors.O_RDONLY;
import static io.incumbent.platform.os.Descriptors.O_RDWR;
import static io.incumbent.platform.os.Descriptors.O_WRONLY;

import io.incumbent.platform.os.Descriptors;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds inherited file descriptors other than the three standard streams, such as those from shell process substitution
 * ({@code <(...)}). Java does not pass them on to child processes, so they have to be reopened through their links in
 * {@code /proc}, which works only for regular files and pipes.
 */
public final class InheritedFiles {
    private static final int STDERR_FILENO = 2;
    private static final String JVM_FILE_PATTERN = ".*(/lib/modules|[.]jar|[.]jsa|[.]aot)";
    private static @Nullable List<String> filesAtStartup;

    private InheritedFiles() {}

    /**
     * Returns the paths of the links in {@code /proc}. The result of the first call is cached, and that call must
     * happen before this process opens any files itself.
     */
    public static synchronized List<String> all() {
        if (filesAtStartup == null) {
            var links =
                    new File("/proc/" + ProcessHandle.current().pid() + "/fd").listFiles(InheritedFiles::isInherited);
            filesAtStartup =
                    Stream.of(Objects.requireNonNull(links)).map(File::toString).toList();
        }
        return filesAtStartup;
    }

    private static boolean isInherited(File link) {
        try {
            int descriptor = Integer.parseInt(link.getName());
            var name = Files.readSymbolicLink(link.toPath()).toString();
            boolean canReopen = (link.isFile() || name.startsWith("pipe:"))
                    && (openFlags(link.toPath()) == O_RDONLY ? link.canRead() : link.canWrite());
            return descriptor > STDERR_FILENO
                    && canReopen
                    && Descriptors.isInheritable(descriptor)
                    && !isRuntimeFile(name);
        } catch (IOException _) {
            return false; // This was the descriptor of the directory listing itself, which is closed by now.
        }
    }

    /**
     * Returns whether the runtime itself opened the file. The JVM keeps its modules and JARs open without
     * close-on-exec, and a native binary does the same with its own executable.
     */
    private static boolean isRuntimeFile(String name) throws IOException {
        return name.equals(PortableLayout.runningBinary().toString()) || name.matches(JVM_FILE_PATTERN);
    }

    /** Returns the flags for reopening a descriptor. The permissions of its link in /proc show its access mode. */
    public static int openFlags(Path link) throws IOException {
        var permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(link, LinkOption.NOFOLLOW_LINKS));
        if (permissions.startsWith("rw")) {
            return O_RDWR;
        }
        return permissions.startsWith("-w") ? O_WRONLY | O_APPEND : O_RDONLY;
    }
}
