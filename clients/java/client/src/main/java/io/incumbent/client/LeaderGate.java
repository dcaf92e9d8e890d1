package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs tasks on their callers' threads, but only while this process is active. A handover waits for the running tasks,
 * and interrupts those that are about to overrun the deadline. This is the implementation of {@code @LeaderOnly}.
 */
public final class LeaderGate implements AutoCloseable {

    /** A task that may throw whatever the intercepted method throws. */
    @FunctionalInterface
    public interface Task<T, E extends Throwable> {
        T run() throws E;
    }

    /** Tasks are interrupted when this fraction of the period is left, so that they can end before the deadline. */
    private static final int INTERRUPT_MARGIN_DIVISOR = 16;

    private static final ThreadLocal<Term> TERM = new ThreadLocal<>();

    private final Object lock = new Object();
    private final Set<Thread> running = new HashSet<>();
    private final Set<Thread> interrupted = new HashSet<>();
    private volatile Optional<Session> session = Optional.empty();
    private boolean attached;

    /**
     * Starts attaching in the background, unless the gate is already attached. A closed gate can attach again.
     *
     * @param socket the instance's socket, or empty for {@code INCUMBENT_APPLICATION_SOCKET}
     */
    public void attach(Optional<Path> socket) {
        synchronized (lock) {
            if (!attached) {
                attached = true;
                var builder = Session.builder().onStop(this::drain);
                socket.ifPresent(builder::socket);
                session = Optional.of(builder.attach());
            }
        }
    }

    /**
     * Runs the task if this process is active. A task that another task calls is part of that task, so it also runs
     * while a handover is waiting.
     *
     * @return the task's result, or empty if the task was skipped or returned null
     */
    public <T, E extends Throwable> Optional<T> run(Task<T, E> task) throws E {
        if (termOfCurrentThread().isPresent()) {
            return Optional.ofNullable(task.run());
        }
        if (!enter()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(task.run());
        } finally {
            exit();
        }
    }

    /** Stops admitting tasks, waits for the running ones as {@link Session#close()} does, and then detaches. */
    @Override
    public void close() {
        synchronized (lock) {
            attached = false;
        }
        // A task that shuts the application down cannot wait for itself.
        session.ifPresent(termOfCurrentThread().isPresent() ? Session::beginClose : Session::close);
    }

    static Optional<Term> termOfCurrentThread() {
        return Optional.ofNullable(TERM.get());
    }

    /** The term is inactive before a drain takes the lock, so a task is either rejected here or awaited there. */
    private boolean enter() {
        synchronized (lock) {
            var term = session.flatMap(Session::currentTerm);
            if (term.isPresent()) {
                TERM.set(term.get());
                running.add(Thread.currentThread());
            }
            return term.isPresent();
        }
    }

    /** Interrupts are sent under the same lock, so none can reach the thread's next task. */
    private void exit() {
        TERM.remove();
        synchronized (lock) {
            running.remove(Thread.currentThread());
            if (interrupted.remove(Thread.currentThread())) {
                Thread.interrupted();
            }
            lock.notifyAll();
        }
    }

    private void drain(Term term) throws InterruptedException {
        var overrunning = awaitOrInterrupt(term);
        if (!overrunning.isEmpty()) {
            Log.log(
                    Level.WARNING,
                    "Interrupted the leader-only work on the threads " + overrunning + ", because " + term
                            + " is reaching its deadline. If this happens during handovers, shorten the work, make it"
                            + " check Term.isActive(), or raise incumbent.application.stop-timeout.");
        }
        synchronized (lock) {
            while (!running.isEmpty()) {
                lock.wait();
            }
        }
    }

    /** Returns the names of the threads that had to be interrupted. */
    private List<String> awaitOrInterrupt(Term term) throws InterruptedException {
        var margin = term.period().dividedBy(INTERRUPT_MARGIN_DIVISOR);
        synchronized (lock) {
            while (!running.isEmpty() && term.remaining().compareTo(margin) > 0) {
                lock.wait(Moment.waitMillis(term.remaining().minus(margin)));
            }
            interrupted.addAll(running);
            running.forEach(Thread::interrupt);
            return running.stream().map(Thread::getName).toList();
        }
    }
}
