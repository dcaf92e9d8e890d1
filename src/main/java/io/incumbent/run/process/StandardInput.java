package io.incumbent.run.process;

import io.incumbent.platform.os.Descriptors;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Inspects the standard input of this process without consuming any of it. */
public final class StandardInput {

    private static final int STDIN_FILENO = 0;

    private static @Nullable StandardInput atStartup;

    private final boolean open = isInherited();
    private final FileInputStream stream = new FileInputStream(FileDescriptor.in);

    private StandardInput() {}

    /**
     * Returns standard input as it was at the first call. That call must happen before this process opens any files or
     * sockets, because the first of them takes the place of a closed descriptor 0.
     */
    public static synchronized StandardInput capture() {
        if (atStartup == null) {
            atStartup = new StandardInput();
        }
        return atStartup;
    }

    /** Before {@code main} runs, the JVM opens its modules, and a native binary opens its own executable. */
    private static boolean isInherited() {
        try {
            var file = Files.readSymbolicLink(Path.of("/proc/self/fd/0"));
            return Descriptors.isInheritable(STDIN_FILENO)
                    && !file.endsWith("lib/modules")
                    && !file.equals(Files.readSymbolicLink(Path.of("/proc/self/exe")));
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the input for a child process. A closed input is passed on as an empty one. */
    public Redirect redirect(boolean inherit) {
        return inherit && open ? Redirect.INHERIT : Redirect.from(new File("/dev/null"));
    }

    /** Returns whether a file, pipe or socket has unread data. Text typed at a terminal is meant for the shell. */
    boolean hasData() {
        try {
            return isRedirected() && stream.available() > 0;
        } catch (IOException _) {
            return false;
        }
    }

    /** Blocks until data arrives or the input ends, and returns whether there is data. */
    boolean awaitData() {
        if (isRedirected()) {
            Descriptors.awaitReadable(STDIN_FILENO);
        }
        return hasData();
    }

    private boolean isRedirected() {
        return open && !Descriptors.isTerminal(STDIN_FILENO);
    }
}
