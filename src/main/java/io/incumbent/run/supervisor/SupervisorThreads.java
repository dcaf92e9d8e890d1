package io.incumbent.run.supervisor;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs the supervisor's blocking work on separate threads, so that the program is still killed on time. */
final class SupervisorThreads {

    /**
     * How long to wait at exit for warnings to be written, because standard error may be blocked. The release of
     * leadership waits for this exit, so the time is part of the limit that {@code ConsoleOutput} describes.
     */
    private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(400);

    /** The flush waits in steps of this length, so that a pause of this process uses up only one of them. */
    private static final Duration FLUSH_STEP = Duration.ofMillis(50);

    private final ExecutorService spawner = startWorker("spawner");
    private final ExecutorService signaler = startWorker("signaler");
    private final ExecutorService logger = startWorker("logger");
    private final Runnable killProgram;

    SupervisorThreads(Runnable killProgram) {
        this.killProgram = killProgram;
    }

    private static ExecutorService startWorker(String name) {
        var threads = Thread.ofPlatform().name(name).daemon().factory();
        var worker = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        worker.prestartCoreThread(); // Once the program runs, it may exhaust the limit on processes and threads.
        return worker;
    }

    /** Runs a task on a new thread, and kills the program if it fails. Call this before the program starts. */
    void start(String name, Runnable task) {
        startWorker(name).execute(killOnFailure(task));
    }

    /** Runs the task that starts and reaps the program, and kills the program if it fails. */
    void spawn(Runnable task) {
        spawner.execute(killOnFailure(task));
    }

    /** Runs an action after those submitted earlier, and kills the program if it fails. */
    void submitRequired(Runnable action) {
        signaler.execute(killOnFailure(action));
    }

    /** Like {@link #submitRequired}, but only logs an exception. An {@link Error} still kills the program. */
    void submit(String description, Runnable action) {
        submitRequired(() -> {
            try {
                action.run();
            } catch (RuntimeException e) {
                warn("cannot " + description + ": " + e);
            }
        });
    }

    /** Wraps a task that supervision depends on, so that the program is killed if the task fails. */
    private Runnable killOnFailure(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                killProgram.run();
                warn("killing the program because the supervisor failed: " + e);
            }
        };
    }

    void warn(String message) {
        if (!logger.isShutdown()) {
            logger.execute(() -> System.err.println("incumbent: " + message));
        }
    }

    void flushWarnings() throws InterruptedException {
        logger.shutdown();
        long steps = FLUSH_TIMEOUT.dividedBy(FLUSH_STEP);
        while (steps > 0 && !logger.awaitTermination(FLUSH_STEP.toMillis(), TimeUnit.MILLISECONDS)) {
            steps--;
        }
    }
}
