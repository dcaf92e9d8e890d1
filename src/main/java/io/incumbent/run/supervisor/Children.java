package io.incumbent.run.supervisor;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists the processes below this one. {@link ProcessHandle#descendants} reads every process of the host, so hundreds of
 * supervisors that reach their deadline together would take many seconds to kill their jobs. This class reads only the
 * kernel's lists of children, unless it provides none.
 */
final class Children {

    /** A list can omit a child if another one exits while it is read, so it is read until nothing is new. */
    private static final int MAX_READINGS = 4;

    private Children() {}

    static Stream<ProcessHandle> ofThisProcess() {
        return areListed() ? handles(of(self())) : ProcessHandle.current().children();
    }

    /** A parent comes before its children. */
    static Stream<ProcessHandle> descendants() {
        if (!areListed()) {
            return ProcessHandle.current().descendants();
        }
        var found = new LinkedHashSet<>(of(self()));
        var unvisited = new ArrayList<>(found);
        for (int i = 0; i < unvisited.size(); i++) {
            for (var child : of(unvisited.get(i))) {
                if (found.add(child)) {
                    unvisited.add(child);
                }
            }
        }
        found.addAll(of(self())); // This process has adopted the children of those that exited in the meantime.
        return handles(found);
    }

    private static Stream<ProcessHandle> handles(Set<String> pids) {
        return pids.stream().flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream());
    }

    private static String self() {
        return Long.toString(ProcessHandle.current().pid());
    }

    /** Returns false if the kernel lacks {@code CONFIG_PROC_CHILDREN}, or if this process cannot open another file. */
    private static boolean areListed() {
        try (var _ = new FileInputStream(path(self(), "task", self(), "children"))) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static Set<String> of(String pid) {
        var children = new LinkedHashSet<String>();
        int readings = 1;
        while (children.addAll(read(pid)) && readings < MAX_READINGS) {
            readings++;
        }
        return children;
    }

    private static List<String> read(String pid) {
        var children = new ArrayList<String>();
        for (var thread : Objects.requireNonNullElse(new File(path(pid, "task")).list(), new String[0])) {
            try (var file = new FileInputStream(path(pid, "task", thread, "children"))) {
                var text = new String(file.readAllBytes(), StandardCharsets.US_ASCII).strip();
                if (!text.isEmpty()) {
                    children.addAll(List.of(text.split(" ", -1)));
                }
            } catch (IOException _) {
                // The thread has exited.
            }
        }
        return children;
    }

    /** Avoids string concatenation with +, because the JVM links it on first use, which would delay SIGKILL. */
    private static String path(String... parts) {
        return "/proc/".concat(String.join("/", parts));
    }
}
