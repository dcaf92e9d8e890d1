package io.incumbent.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/**
 * Starts a program in a new session with {@code posix_spawn}. {@link ProcessBuilder} is not suitable, because it
 * re-encodes the arguments and the environment as text, and reaps the child process itself. All strings hold raw bytes,
 * one per character.
 *
 * @param files the files to open in the new process
 */
public record PosixSpawn(
        String file, List<String> arguments, List<String> environment, List<OpenFile> files, SignalState signals) {

    private static final int ENOEXEC = 8;
    private static final int POSIX_SPAWN_SETSIGDEF = 0x04;
    private static final int POSIX_SPAWN_SETSIGMASK = 0x08;
    private static final int POSIX_SPAWN_SETSID = 0x80;

    /** Large enough for {@code sigset_t} and the opaque {@code posix_spawn} structures of any C library. */
    private static final int STRUCT_SIZE = 1024;

    /** A file that the new process has open under the given descriptor. */
    public record OpenFile(int descriptor, String path, int flags) {}

    /**
     * Starts the program. A script without a shebang line is run with {@code sh}, as a shell would do.
     *
     * <p>This is meant to be called once per process. It makes this process ignore the same OS signals as the program,
     * because an ignored signal can only be passed on by inheritance.
     *
     * @param allowed is checked immediately before the system call
     * @return the process ID, or empty if the start was no longer allowed
     * @throws SystemCallException if the program cannot be started
     */
    public OptionalInt start(BooleanSupplier allowed) {
        for (int signal = 1; signal <= Long.SIZE; signal++) {
            if (signals.ignores(signal)) {
                Processes.ignoreSignal(signal);
            }
        }
        try (var arena = Arena.ofConfined()) {
            var pid = arena.allocate(ValueLayout.JAVA_INT);
            long actions = fileActions(arena);
            long attributes = attributes(arena);
            long path = Libc.cString(arena, file);
            long argv = cStringArray(arena, arguments);
            long envp = cStringArray(arena, environment);
            if (!allowed.getAsBoolean()) {
                return OptionalInt.empty();
            }
            int error = Libc.POSIX_SPAWN.call(pid.address(), path, actions, attributes, argv, envp);
            if (error == ENOEXEC) {
                path = Libc.cString(arena, "/bin/sh");
                var shellArguments = new ArrayList<>(List.of("sh", file));
                shellArguments.addAll(arguments.subList(1, arguments.size()));
                argv = cStringArray(arena, shellArguments);
                if (!allowed.getAsBoolean()) {
                    return OptionalInt.empty();
                }
                error = Libc.POSIX_SPAWN.call(pid.address(), path, actions, attributes, argv, envp);
            }
            if (error != 0) {
                throw new SystemCallException("posix_spawn failed with errno " + error);
            }
            return OptionalInt.of(pid.get(ValueLayout.JAVA_INT, 0));
        }
    }

    private long fileActions(Arena arena) {
        long actions = arena.allocate(STRUCT_SIZE, Long.BYTES).address();
        Libc.POSIX_SPAWN_FILE_ACTIONS_INIT.requireZero(actions);
        for (var open : files) {
            Libc.POSIX_SPAWN_FILE_ACTIONS_ADDOPEN.requireZero(
                    actions, open.descriptor(), Libc.cString(arena, open.path()), open.flags());
        }
        return actions;
    }

    private long attributes(Arena arena) {
        long attributes = arena.allocate(STRUCT_SIZE, Long.BYTES).address();
        Libc.POSIX_SPAWNATTR_INIT.requireZero(attributes);
        Libc.POSIX_SPAWNATTR_SETFLAGS.requireZero(
                attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
        Libc.POSIX_SPAWNATTR_SETSIGDEFAULT.requireZero(attributes, signalSet(arena, ~signals.ignored()));
        Libc.POSIX_SPAWNATTR_SETSIGMASK.requireZero(attributes, signalSet(arena, signals.blocked()));
        return attributes;
    }

    private static long signalSet(Arena arena, long bits) {
        var set = arena.allocate(STRUCT_SIZE, Long.BYTES);
        set.set(ValueLayout.JAVA_LONG, 0, bits);
        return set.address();
    }

    private static long cStringArray(Arena arena, List<String> strings) {
        // The extra element is the NULL terminator.
        var addresses = arena.allocate(ValueLayout.JAVA_LONG, strings.size() + 1L);
        for (int i = 0; i < strings.size(); i++) {
            addresses.setAtIndex(ValueLayout.JAVA_LONG, i, Libc.cString(arena, strings.get(i)));
        }
        return addresses.address();
    }
}
