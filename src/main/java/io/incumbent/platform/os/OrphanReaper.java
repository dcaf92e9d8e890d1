package io.incumbent.platform.os;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Reaps the orphans that this process inherits as PID 1 of a container, for example from {@code docker exec}. They
 * would otherwise remain zombies, and use up the container's process limit.
 *
 * <p>The JDK waits for each child that it has started, and reports exit code 0 if another thread reaps it first. A
 * running instance must therefore start its children with {@link #startChild}.
 */
public final class OrphanReaper {

    /** The reaper polls, because a handler for SIGCHLD would interrupt the system calls of other threads. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration RETRY_DELAY = Duration.ofMillis(10);

    /** The children that the JDK reaps, guarded by the class's lock. A child counts as alive until it is reaped. */
    private static final List<Process> CHILDREN = new ArrayList<>();

    private OrphanReaper() {}

    /** Starts the reaper's thread if this process is PID 1. */
    public static void startIfInitProcess() {
        if (ProcessHandle.current().pid() == 1) {
            Thread.ofPlatform().name("orphan-reaper").daemon().start(OrphanReaper::run);
        }
    }

    /** Starts a child process whose exit code is left to the returned object. */
    public static synchronized Process startChild(ProcessBuilder builder) throws IOException {
        CHILDREN.removeIf(child -> !child.isAlive());
        var child = builder.start();
        CHILDREN.add(child);
        return child;
    }

    private static void run() {
        while (true) {
            var exited = Processes.exitedChild();
            if (exited.isEmpty()) {
                LockSupport.parkNanos(INTERVAL.toNanos());
            } else if (!reapIfOrphan(exited.getAsInt())) {
                LockSupport.parkNanos(RETRY_DELAY.toNanos()); // This child hides the others until the JDK reaps it.
            }
        }
    }

    private static synchronized boolean reapIfOrphan(int pid) {
        return CHILDREN.stream().noneMatch(child -> child.pid() == pid && child.isAlive()) && Processes.reap(pid);
    }
}
