package io.incumbent.election.store;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one at a time, in order, without a thread of its own. If no task is running, the caller runs its task
 * directly, followed by any tasks that are submitted in the meantime. Tasks must not block.
 */
public final class SerialExecutor implements Executor {

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean running;

    /** Runs or queues a task. If a task throws, the remaining tasks still run before the exception propagates. */
    @Override
    public void execute(Runnable task) {
        if (enqueue(task)) {
            runQueuedTasks();
        }
    }

    private void runQueuedTasks() {
        for (var task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                runQueuedTasks();
                throw e;
            }
        }
    }

    /** Returns whether the caller must run the queue. */
    private synchronized boolean enqueue(Runnable task) {
        tasks.add(task);
        boolean wasIdle = !running;
        running = true;
        return wasIdle;
    }

    private synchronized @Nullable Runnable next() {
        running = !tasks.isEmpty();
        return tasks.poll();
    }
}
