package io.incumbent.run.supervisor;

import io.incumbent.platform.os.OrphanReaper;
import io.incumbent.platform.os.Processes;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The processes that Incumbent has adopted because their supervisor was killed. Under {@code incumbent cron}, they can
 * belong to any such supervisor, but never to one that is alive.
 *
 * @param since when the supervisor started. Older children are excluded, because Incumbent may have inherited them from
 *     a shell that started it with {@code exec}.
 */
record Orphans(Instant since) {

    /** The supervisors by process ID, guarded by the class's lock. */
    private static final Map<Long, Process> SUPERVISORS = new HashMap<>();

    /** The lock keeps a supervisor that is being started from being taken for an orphan. */
    static synchronized Process startSupervisor(ProcessBuilder builder) throws IOException {
        SUPERVISORS.values().removeIf(supervisor -> !supervisor.isAlive());
        var supervisor = OrphanReaper.startChild(builder);
        SUPERVISORS.put(supervisor.pid(), supervisor);
        return supervisor;
    }

    private static synchronized List<ProcessHandle> withoutSupervisors(List<ProcessHandle> children) {
        return children.stream()
                .filter(child -> {
                    var supervisor = SUPERVISORS.get(child.pid());
                    return supervisor == null || !supervisor.isAlive();
                })
                .toList();
    }

    /** Kills and reaps the orphans, and returns whether there were any. */
    boolean kill() {
        var orphans = list();
        for (var orphan : orphans) {
            // Include the descendants, which are never reparented if their parent cannot be killed.
            var _ = ProcessTree.kill(withDescendants(orphan));
            var _ = Processes.reap(orphan.pid());
        }
        return !orphans.isEmpty();
    }

    /** Returns whether this process has only hidden children. {@code hidepid} hides the processes of other users. */
    static boolean areHidden() {
        return Processes.hasChildren()
                && ProcessHandle.current().children().findAny().isEmpty();
    }

    String describeSurvivors() {
        return ProcessTree.describeSurvivors(list().stream().flatMap(Orphans::withDescendants));
    }

    private static Stream<ProcessHandle> withDescendants(ProcessHandle process) {
        return Stream.concat(Stream.of(process), process.descendants());
    }

    /** If the start time of a child is unknown, it is excluded. */
    private List<ProcessHandle> list() {
        return withoutSupervisors(ProcessHandle.current().children().toList()).stream()
                .filter(child ->
                        !child.info().startInstant().orElse(Instant.MIN).isBefore(since))
                .toList();
    }
}
