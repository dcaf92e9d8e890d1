package io.incumbent.run.supervisor;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/** A snapshot of the processes that have outlived a job's main process. */
final class Leftovers {

    /**
     * Helper processes that tools start on demand and leave idle, and that are not worth a log message on their own.
     * They are recognized by name, because a detached process that is sleeping could also be unfinished work.
     */
    private static final Set<String> IDLE_HELPERS =
            Set.of("gpg-agent", "dirmngr", "keyboxd", "scdaemon", "ssh-agent", "dbus-daemon", "dbus-launch");

    private final List<ProcessHandle> processes = Children.descendants().toList();
    private final List<String> names = new ArrayList<>(); // Of the first MAX_REPORTED_PROCESSES processes only.

    Leftovers() {
        for (int i = 0; i < Math.min(processes.size(), ProcessTree.MAX_REPORTED_PROCESSES); i++) {
            names.add(nameOf(processes.get(i)));
        }
    }

    /** Returns the name without the arguments, which may contain secrets. */
    private static String nameOf(ProcessHandle process) {
        // Avoid string concatenation with +, because the JVM links it on first use, which would delay SIGKILL.
        try (var file = new FileInputStream(String.join("/", "/proc", Long.toString(process.pid()), "comm"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException _) {
            return "exited";
        }
    }

    void kill() {
        var _ = ProcessTree.kill(processes.stream());
    }

    /** Returns the line to log, or empty if there are no processes other than idle helpers. */
    Optional<String> describe() {
        int unnamed = processes.size() - names.size();
        if (unnamed == 0 && IDLE_HELPERS.containsAll(names)) {
            return Optional.empty();
        }
        var list = new StringJoiner(", ");
        for (int i = 0; i < names.size(); i++) {
            list.add(processes.get(i).pid() + " (" + names.get(i).replaceAll("\\p{Cc}", "?") + ")");
        }
        if (unnamed > 0) {
            list.add("and " + unnamed + " more");
        }
        return Optional.of(
                "stopping processes that the job left running: " + list + ". Make the job wait for them or stop them.");
    }
}
