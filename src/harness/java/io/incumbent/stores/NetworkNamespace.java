package io.incumbent.stores;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A Linux network namespace with no link to the host. It has no name that could collide or be left behind: the kernel
 * removes it when its processes have exited, which the {@link ProcessGroup} ensures.
 */
final class NetworkNamespace {

    private static final int O_RDONLY = 0;
    private static final int CLONE_NEWNET = 0x40000000;
    private static final int TIMEOUT_SECONDS = 60;

    private final ProcessGroup processes;
    private final Path log;
    private final Process holder;

    NetworkNamespace(ProcessGroup processes) throws IOException {
        this.processes = processes;
        this.log = Files.createTempFile(processes.directory(), "namespace-", ".log");
        this.holder = processes.start(
                List.of("unshare", "--net", "sh", "-c", "echo created && exec sleep infinity"), Map.of(), log);
        // Until then, the process is still in the host's namespace, which must not be configured.
        LogTail.awaitMatch(log, 1, "^created$");
    }

    long pid() {
        return holder.pid();
    }

    /** Returns a command prefix that execs a program in this namespace. */
    List<String> wrapper() {
        return List.of("nsenter", "--net=" + path());
    }

    List<String> wrap(String... command) {
        return Stream.concat(wrapper().stream(), Stream.of(command)).toList();
    }

    /** Runs {@code ip} commands, one per line. */
    void configure(String commands) throws IOException {
        var batch = Files.writeString(Path.of(log + ".batch"), commands + "\n");
        run(Program.IP.path(), "-batch", batch.toString());
    }

    void run(String... command) throws IOException {
        processes.run(wrap(command), log, TIMEOUT_SECONDS);
    }

    /** Returns an unconnected socket in this namespace. */
    Socket newSocket() {
        return newSocketIn(path());
    }

    static Socket newSocketIn(String path) {
        // Unlike new Socket(), this creates the file descriptor immediately.
        return openIn(path, () -> SocketChannel.open().socket());
    }

    /**
     * Opens sockets in this namespace. A socket stays in the namespace of the thread that created it, so only a
     * short-lived thread has to enter the namespace. The opener must not start threads, which would inherit it.
     */
    <T> T open(Opener<T> opener) {
        return openIn(path(), opener);
    }

    private static <T> T openIn(String path, Opener<T> opener) {
        return CompletableFuture.supplyAsync(() -> enterAndOpen(path, opener), Thread.ofPlatform()::start)
                .join();
    }

    @FunctionalInterface
    interface Opener<T> {
        T open() throws IOException;
    }

    private static <T> T enterAndOpen(String path, Opener<T> opener) {
        try (var arena = Arena.ofConfined()) {
            int file = call(
                    "open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), arena.allocateFrom(path), O_RDONLY);
            try {
                call("setns", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT), file, CLONE_NEWNET);
            } finally {
                call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), file);
            }
            return opener.open();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a socket in " + path, e);
        }
    }

    @SuppressWarnings("restricted") // The JDK has no API for namespaces.
    private static int call(String function, FunctionDescriptor signature, Object... arguments) throws IOException {
        var linker = Linker.nativeLinker();
        var handle = linker.downcallHandle(linker.defaultLookup().findOrThrow(function), signature);
        int result;
        try {
            result = (int) handle.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        if (result < 0) {
            throw new IOException(function + " failed");
        }
        return result;
    }

    String path() {
        return "/proc/" + pid() + "/ns/net";
    }
}
