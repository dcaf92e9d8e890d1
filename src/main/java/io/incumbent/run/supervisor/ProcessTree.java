package io.incumbent.run.supervisor;

import static java.util.stream.Collectors.joining;

import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.ProcessOwner;
import io.incumbent.platform.os.Processes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Operations on all descendants of the supervisor. The methods that send an OS signal return the processes that did not
 * receive it, for {@link UndeliveredSignals}. Such a process has just exited, or belongs to a user whom the supervisor
 * cannot act as.
 */
public final class ProcessTree {

    static final int MAX_REPORTED_PROCESSES = 20;

    private ProcessTree() {}

    static List<ProcessHandle> terminateAll() {
        return send(Children.descendants(), ProcessTree::terminate);
    }

    static List<ProcessHandle> terminateChild(int pid) {
        return send(child(pid), ProcessTree::terminate);
    }

    /**
     * Sends SIGTERM to each child only once, because many programs abort a graceful shutdown on the second one.
     *
     * @param terminated the children that have received SIGTERM, which this method updates
     */
    static List<ProcessHandle> terminateNewChildren(Set<ProcessHandle> terminated) {
        var children = Set.copyOf(Children.ofThisProcess().toList());
        terminated.retainAll(children);
        return send(children.stream().filter(terminated::add), ProcessTree::terminate);
    }

    private static boolean terminate(ProcessHandle process) {
        boolean sent = process.destroy();
        // A stopped process cannot handle SIGTERM until it is resumed.
        var _ = Processes.signal(process.pid(), Kernel.SIGCONT);
        return sent;
    }

    static List<ProcessHandle> killAll() {
        return kill(Children.descendants());
    }

    public static List<ProcessHandle> kill(Stream<ProcessHandle> processes) {
        return send(processes, ProcessHandle::destroyForcibly);
    }

    static List<ProcessHandle> signalChildren(int signal) {
        return send(Children.ofThisProcess(), child -> Processes.signal(child.pid(), signal));
    }

    /** Signals a process only if it is still a child, because its ID may be reused after it has been reaped. */
    static List<ProcessHandle> signalChild(int pid, int signal) {
        return send(child(pid), child -> Processes.signal(child.pid(), signal));
    }

    private static Stream<ProcessHandle> child(int pid) {
        return Children.ofThisProcess().filter(child -> child.pid() == pid);
    }

    /** Returns the processes for which the sender returned false. */
    private static List<ProcessHandle> send(Stream<ProcessHandle> processes, Predicate<ProcessHandle> sender) {
        var failed = new ArrayList<ProcessHandle>();
        for (var process : processes.toList()) {
            if (!sender.test(process) && !ProcessOwner.sendAsOwner(process.pid(), () -> sender.test(process))) {
                failed.add(process);
            }
        }
        return failed;
    }

    /** Returns whether a descendant is in another session. One that has just exited does not count. */
    static boolean hasProcessOutside(int session) {
        return Children.descendants()
                .anyMatch(process -> Processes.sessionOf(process.pid()).orElse(session) != session);
    }

    /** Returns the program's process groups. A parent's group is listed before its children's groups. */
    static List<Integer> groups() {
        // Skip the supervisor's own group, which briefly contains a process that is being spawned. Also skip 0 and 1,
        // which kill(2) would interpret as the caller's group and as all processes.
        long ownGroup = ProcessHandle.current().pid();
        return Children.descendants()
                .flatMapToInt(process -> Processes.groupOf(process.pid()).stream())
                .filter(group -> group > 1 && group != ownGroup)
                .distinct()
                .boxed()
                .toList();
    }

    static String describeSurvivors(Stream<ProcessHandle> survivors) {
        var pids = pidsOf(survivors);
        return "the program is still running after SIGKILL (PID " + (pids.isEmpty() ? "not visible in /proc" : pids)
                + "). Its processes may belong to another user or be blocked in the kernel."
                + " Stop them manually, because another instance can start the program when the lease expires";
    }

    static String pidsOf(Stream<ProcessHandle> processes) {
        return processes
                .limit(MAX_REPORTED_PROCESSES)
                .map(process -> Long.toString(process.pid()))
                .collect(joining(", "));
    }
}
