package io.incumbent.client;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

/** Keeps a scheduled method from running on two threads of the same bean. */
final class OverlapGuard {

    /** The threads that are running the method, by bean. A reentrant call adds its thread again. */
    private final IdentityHashMap<Object, List<Thread>> running = new IdentityHashMap<>();

    synchronized boolean enter(Object bean) {
        var threads = running.computeIfAbsent(bean, key -> new ArrayList<>());
        if (!threads.isEmpty() && !threads.contains(Thread.currentThread())) {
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
