package io.incumbent.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * A user of this host, as the C library's name service reports it.
 *
 * @param groups the IDs of all of the user's groups
 */
public record Account(String name, int uid, int gid, List<Integer> groups, String home) {

    private static final int BUFFER_SIZE = 65_536;
    private static final int MAX_GROUPS = 65_536;

    // The layout of struct passwd on 64-bit Linux.
    private static final int PASSWD_LONGS = 6;
    private static final int PW_NAME = 0;
    private static final int PW_UID = 16;
    private static final int PW_GID = 20;
    private static final int PW_DIR = 32;

    /** System call numbers by architecture. The C library's wrappers would change the credentials of all threads. */
    record Calls(int setgroups, int setresgid, int setresuid) {
        private static final Map<String, Calls> BY_ARCHITECTURE =
                Map.of("amd64", new Calls(116, 119, 117), "aarch64", new Calls(159, 149, 147));

        static Optional<Calls> ofThisMachine() {
            return Optional.ofNullable(BY_ARCHITECTURE.get(System.getProperty("os.arch")));
        }
    }

    public static Optional<Account> named(String name) {
        return lookUp(Libc.GETPWNAM_R, arena -> arena.allocateFrom(name).address());
    }

    /** Returns the effective user of this process, or empty if it has no name, as is common in a container. */
    public static Optional<Account> current() {
        return lookUp(Libc.GETPWUID_R, _ -> Integer.toUnsignedLong(currentUid()));
    }

    public static int currentUid() {
        return Libc.GETEUID.call();
    }

    private static Optional<Account> lookUp(Libc function, ToLongFunction<Arena> key) {
        try (var arena = Arena.ofConfined()) {
            var entry = arena.allocate(ValueLayout.JAVA_LONG, PASSWD_LONGS);
            var strings = arena.allocate(BUFFER_SIZE);
            var result = arena.allocate(ValueLayout.JAVA_LONG);
            var _ = function.call(
                    key.applyAsLong(arena), entry.address(), strings.address(), BUFFER_SIZE, result.address());
            if (result.get(ValueLayout.JAVA_LONG, 0) == 0) {
                return Optional.empty();
            }
            var name = string(entry, PW_NAME);
            int gid = entry.get(ValueLayout.JAVA_INT, PW_GID);
            int uid = entry.get(ValueLayout.JAVA_INT, PW_UID);
            return Optional.of(new Account(name, uid, gid, groupsOf(arena, name, gid), string(entry, PW_DIR)));
        }
    }

    @SuppressWarnings("restricted")
    private static String string(MemorySegment struct, int offset) {
        return struct.get(ValueLayout.ADDRESS, offset).reinterpret(BUFFER_SIZE).getString(0);
    }

    private static List<Integer> groupsOf(Arena arena, String name, int gid) {
        var groups = arena.allocate(ValueLayout.JAVA_INT, MAX_GROUPS);
        var count = arena.allocateFrom(ValueLayout.JAVA_INT, MAX_GROUPS);
        int found = Libc.GETGROUPLIST.require(
                "list the groups of " + name,
                arena.allocateFrom(name).address(),
                gid,
                groups.address(),
                count.address());
        return Arrays.stream(groups.asSlice(0, (long) found * Integer.BYTES).toArray(ValueLayout.JAVA_INT))
                .boxed()
                .toList();
    }

    /**
     * Permanently gives the calling platform thread the credentials of this user. A process that the thread starts
     * inherits them, while the other threads keep their privileges.
     *
     * @throws SystemCallException if this process may not switch users
     */
    public void assumeOnThisThread() {
        var calls = Calls.ofThisMachine()
                .orElseThrow(() -> new SystemCallException("cannot switch users on this processor architecture"));
        var purpose = "switch to the user " + name;
        try (var arena = Arena.ofConfined()) {
            var ids = arena.allocateFrom(
                    ValueLayout.JAVA_INT, groups.stream().mapToInt(id -> id).toArray());
            Libc.SYSCALL.require(purpose, calls.setgroups(), groups.size(), ids.address());
            Libc.SYSCALL.require(purpose, calls.setresgid(), gid, gid, gid);
            Libc.SYSCALL.require(purpose, calls.setresuid(), uid, uid, uid);
        }
    }
}
