package io.incumbent.run.process;

import io.incumbent.platform.os.Descriptors;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Inspects the standard input of this process without consuming it, and passes it to a child process. */
public final class StandardInput {

    private static final int STDIN_FILENO = 0;
    private static final int STDOUT_FILENO = 1;

    private static @Nullable StandardInput atStartup;

    private final boolean open = wasOpenInParent();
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

    /**
     * If the parent process had closed descriptor 0, it now refers to the first file that was opened before
     * {@code main}: the JVM's modules, or the native binary's own executable.
     */
    private static boolean wasOpenInParent() {
        try {
            var file = Files.readSymbolicLink(Path.of("/proc/self/fd/0"));
            return Descriptors.isInheritable(STDIN_FILENO)
                    && !file.endsWith("lib/modules")
                    && !file.equals(PortableLayout.runningBinary());
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the input for a child process. A closed input is passed on as an empty one. */
    public Redirect redirect(boolean inherit) {
        if (!inherit || !open) {
            return Redirect.from(new File("/dev/null"));
        }
        return isRedirected() ? Redirect.INHERIT : Redirect.PIPE;
    }

    /**
     * If the input is a terminal, starts copying it to the pipe that {@link #redirect} has requested. The program must
     * not read the terminal itself: it runs in its own Unix session, so after Ctrl-Z it would take the shell's input.
     */
    public void relayTerminal(OutputStream pipe) {
        if (open && !isRedirected()) {
            Thread.ofPlatform().name("program-input").daemon().start(() -> copyTo(pipe));
        }
    }

    private void copyTo(OutputStream pipe) {
        var buffer = new byte[4096];
        try (pipe) {
            for (int length = stream.read(buffer); length >= 0; length = stream.read(buffer)) {
                pipe.write(buffer, 0, length);
                pipe.flush();
            }
        } catch (IOException _) {
            // The program has exited, or the terminal is gone.
        }
    }

    /**
     * Returns whether the input is the standard output of a running process, as in a shell pipeline. An open pipe alone
     * proves nothing, because ssh and process managers keep one open without ever writing to it.
     */
    boolean hasProducer() {
        var pipe = linkOf("self", STDIN_FILENO).filter(link -> open && link.startsWith("pipe:"));
        return pipe.isPresent()
                && ProcessHandle.allProcesses()
                        .anyMatch(process -> linkOf(Long.toString(process.pid()), STDOUT_FILENO)
                                .equals(pipe));
    }

    private static Optional<String> linkOf(String process, int descriptor) {
        try {
            return Optional.of(Files.readSymbolicLink(Path.of("/proc/" + process + "/fd/" + descriptor))
                    .toString());
        } catch (IOException _) {
            return Optional.empty(); // The process has exited, or belongs to another user.
        }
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
