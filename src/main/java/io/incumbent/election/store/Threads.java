package io.incumbent.election.store;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs each task on its own thread, so that tasks may block. The simulation implements this in virtual time. */
public interface Threads extends Executor {

    Threads VIRTUAL = Thread::startVirtualThread;

    /** Runs a task on its own thread after a delay. */
    default void schedule(Duration delay, Runnable task) {
        execute(() -> {
            try {
                Thread.sleep(delay);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
            task.run();
        });
    }

    /** Waits for a future and returns its value, or empty if it does not complete in time. */
    default <T> Optional<T> await(CompletableFuture<T> future, Duration timeout) throws InterruptedException {
        try {
            return Optional.of(future.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
