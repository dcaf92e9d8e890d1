package io.incumbent.platform.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reads the memory limit of this process's container or systemd unit. */
public final class CgroupMemory {

    private static final String UNIFIED_PREFIX = "0::/";

    private CgroupMemory() {}

    /** Returns the lowest limit in cgroup v2, if any. Unlike a limit in cgroup v1, it includes socket buffers. */
    public static OptionalLong limit() {
        return limit(Path.of("/proc/self/cgroup"), Path.of("/sys/fs/cgroup"));
    }

    static OptionalLong limit(Path membership, Path root) {
        return lines(membership)
                .filter(line -> line.startsWith(UNIFIED_PREFIX))
                .map(line -> root.resolve(line.substring(UNIFIED_PREFIX.length())))
                .flatMap(own -> withAncestors(own, root))
                .flatMap(group -> lines(group.resolve("memory.max")))
                .filter(line -> line.matches("\\d{1,18}"))
                .mapToLong(Long::parseLong)
                .min();
    }

    private static Stream<Path> withAncestors(Path own, Path root) {
        UnaryOperator<Path> parent = group -> group.resolve("..").normalize();
        return Stream.iterate(own, group -> group.startsWith(root), parent);
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException _) {
            return Stream.empty();
        }
    }
}
