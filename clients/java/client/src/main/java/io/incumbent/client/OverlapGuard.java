package io.incumbent.client;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Keeps a scheduled method from running on two threads of the same bean. */
final class OverlapGuard {

    private static final Pattern SCHEDULER_CLASS =
            Pattern.compile("(org\\.springframework\\.scheduling\\.(config|support|concurrent\\.\\w*Schedul)"
                    + "|io\\.quarkus\\.scheduler|org\\.quartz).*");

    /** The threads that are running the method, by bean. A reentrant call adds its thread again. */
    private final IdentityHashMap<Object, List<Thread>> running = new IdentityHashMap<>();

    private volatile boolean scheduled;

    /** @param scheduled false if the method counts as scheduled only once a scheduler has called it */
    OverlapGuard(boolean scheduled) {
        this.scheduled = scheduled;
    }

    /** Recognizes a job that is scheduled in code, or that a scheduled method of another bean calls. */
    void inspectCaller() {
        if (!scheduled
                && StackWalker.getInstance().walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .anyMatch(SCHEDULER_CLASS.asMatchPredicate()))) {
            scheduled = true;
        }
    }

    synchronized boolean enter(Object bean) {
        var threads = running.computeIfAbsent(bean, key -> new ArrayList<>());
        if (scheduled && !threads.isEmpty() && !threads.contains(Thread.currentThread())) {
            return false;
        }
        threads.add(Thread.currentThread());
        return true;
    }

    synchronized void exit(Object bean) {
        var threads = Objects.requireNonNull(running.get(bean));
        threads.remove(Thread.currentThread());
        if (threads.isEmpty()) {
            running.remove(bean);
        }
    }
}
