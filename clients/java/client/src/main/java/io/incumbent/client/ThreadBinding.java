package io.incumbent.client;

import java.util.Optional;

/** A value that belongs to the current thread for the duration of a task. Bindings can be nested. */
final class ThreadBinding<V> {

    static final ThreadBinding<Term> TERM = new ThreadBinding<>();
    static final ThreadBinding<Fence> FENCE = new ThreadBinding<>();
    static final ThreadBinding<FencedWork> WORK = new ThreadBinding<>();

    @SuppressWarnings("ThreadLocalUsage") // All instances are static.
    private final ThreadLocal<V> current = new ThreadLocal<>();

    private ThreadBinding() {}

    Optional<V> get() {
        return Optional.ofNullable(current.get());
    }

    /** Binds the value, and returns the action that restores the previous one. */
    Runnable bind(V value) {
        var previous = get();
        current.set(value);
        return () -> previous.ifPresentOrElse(current::set, current::remove);
    }

    <T, E extends Throwable> T run(V value, LeaderGate.Task<T, E> task) throws E {
        var restore = bind(value);
        try {
            return task.run();
        } finally {
            restore.run();
        }
    }
}
