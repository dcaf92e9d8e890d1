package io.incumbent.run.process;

import static java.util.stream.Collectors.joining;

import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.Processes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Operations on all descendants of the supervisor. A signal cannot be sent to a process that has just exited or belongs
 * to another user. Neither is an error here: the supervisor waits for every process, and reports those that remain.
 */
public final class ProcessTree {

    static final int MAX_REPORTED_PROCESSES = 20;

    private ProcessTree() {}

    public static void terminateAll() {
        ProcessHandle.current().descendants().forEach(ProcessTree::terminate);
    }

    public static void terminateChild(int pid) {
        ProcessHandle.current().children().filter(child -> child.pid() == pid).forEach(ProcessTree::terminate);
    }

    /**
     * Sends SIGTERM to each child only once, because many programs abort a graceful shutdown on the second one.
     *
     * @param terminated the children that have received SIGTERM, which this method updates
     */
    public static void terminateNewChildren(Set<ProcessHandle> terminated) {
        var children = Set.copyOf(ProcessHandle.current().children().toList());
        terminated.retainAll(children);
        for (var child : children) {
            if (terminated.add(child)) {
                terminate(child);
            }
        }
    }

    private static void terminate(ProcessHandle process) {
        process.destroy();
        // A stopped process cannot handle SIGTERM until it is resumed.
        var _ = Processes.signal(process.pid(), Kernel.SIGCONT);
    }

    public static void killAll() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    public static void signalChildren(int signal) {
        ProcessHandle.current().children().forEach(child -> Processes.signal(child.pid(), signal));
    }

    /** Signals a process only if it is still a child, because its ID may be reused after it has been reaped. */
    public static void signalChild(int pid, int signal) {
        if (ProcessHandle.current().children().anyMatch(child -> child.pid() == pid)) {
            var _ = Processes.signal(pid, signal);
        }
    }

    public static boolean hasProcessOutside(int session) {
        return ProcessHandle.current()
                .descendants()
                .anyMatch(process -> Processes.sessionOf(process.pid()).orElse(session) != session);
    }

    /** Returns the program's process groups. A parent's group is listed before its children's groups. */
    public static List<Integer> groups() {
        // A process that is being spawned is briefly in the supervisor's own group.
        long ownGroup = ProcessHandle.current().pid();
        return ProcessHandle.current()
                .descendants()
                .flatMapToInt(process -> Processes.groupOf(process.pid()).stream())
                .filter(group -> group > 1 && group != ownGroup)
                .distinct()
                .boxed()
                .toList();
    }

    /** Returns the error message for processes that SIGKILL did not stop. */
    public static String describeSurvivors(Stream<ProcessHandle> survivors) {
        var pids = survivors
                .limit(MAX_REPORTED_PROCESSES)
                .map(process -> Long.toString(process.pid()))
                .collect(joining(", "));
        return "the program is still running after SIGKILL (PID " + (pids.isEmpty() ? "not visible in /proc" : pids)
                + "). Its processes may belong to another user or be blocked in the kernel."
                + " Stop them manually, because another instance can start the program when the lease expires";
    }
}
