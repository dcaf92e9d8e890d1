package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs tasks on their callers' threads, but only while this process is active. A handover waits for the running tasks,
 * and interrupts those that take too long to stop. This class is for framework modules, which implement
 * {@code @LeaderOnly} with it.
 */
public final class LeaderGate implements AutoCloseable {

    /** A task that may throw whatever the intercepted method throws. */
    @FunctionalInterface
    public interface Task<T, E extends Throwable> {
        T run() throws E;
    }

    /** How long a task waits for the listeners of {@link TermStarted}, which might in turn be waiting for it. */
    private static final Duration START_WAIT = Duration.ofSeconds(5);

    /** Applies to the terms of sessions that a framework application creates itself, and to test terms. */
    private static final AtomicReference<Transactions> LATEST_TRANSACTIONS =
            new AtomicReference<>(Transactions.plainJdbc());

    private final Session session = new Session();
    private final SessionStatistics statistics = new SessionStatistics(session);
    private final MethodStatistics unnamed = new MethodStatistics("a leader-only task");
    private final Map<String, ElectionJob> electionJobs = new ConcurrentHashMap<>();
    private final Optional<Transactions> transactions;
    private final Consumer<Object> events;

    /** The terms that have started and not yet stopped. A term of a closed session may still be among them. */
    private final Map<Term, RunningTasks> terms = new HashMap<>();

    private long slowStartLoggedFor = -1;

    public LeaderGate() {
        this(Optional.empty(), event -> {});
    }

    /**
     * Creates the gate of a framework module.
     *
     * @param events delivers {@link TermStarted} and {@link TermStopping} synchronously
     */
    public LeaderGate(Optional<Transactions> transactions, Consumer<Object> events) {
        this.transactions = transactions;
        this.events = events;
        transactions.ifPresent(LATEST_TRANSACTIONS::set);
    }

    /** Returns the gate's session, which is inactive until the gate attaches. */
    public Session session() {
        return session;
    }

    public SessionStatistics statistics() {
        return statistics;
    }

    /**
     * Starts attaching in the background, unless the gate is already attached. A closed gate can attach again.
     *
     * @param socket the instance's socket, or empty for {@code INCUMBENT_APPLICATION_SOCKET}
     */
    public void attach(Optional<Path> socket) {
        session.open(new SessionSettings(socket, Optional.empty()), new Work.Callbacks(this::start, this::stop));
    }

    /** Returns whether an application has a socket or is always active. Otherwise, attaching throws. */
    public static boolean isConfigured(Function<String, Optional<String>> properties) {
        return !SessionSettings.fromProperties(properties).isEmpty();
    }

    /** Like {@link #attach}, with the {@code incumbent.application.*} properties of an application. */
    public void attachWithProperties(Function<String, Optional<String>> properties) {
        session.open(SessionSettings.fromProperties(properties), new Work.Callbacks(this::start, this::stop));
    }

    /**
     * Calls a leader-only method on a new thread whenever this process becomes active, with a backoff after a failure.
     *
     * @param name identifies the call, and replaces an earlier one of that name
     */
    public void callOnElection(String name, Task<?, ?> call) {
        electionJobs.put(name, new ElectionJob(name, call, Moment.CLOCK));
    }

    /**
     * Runs the task if this process is active. A task that another task calls is part of that task, so it also runs
     * while a handover is waiting.
     *
     * @return the task's result, or empty if the task was skipped or returned null
     */
    public <T, E extends Throwable> Optional<T> run(Task<T, E> task) throws E {
        return admit(unnamed, () -> Optional.ofNullable(task.run()));
    }

    /** Stops admitting tasks, waits for the running ones as {@link Session#close()} does, and then detaches. */
    @Override
    public void close() {
        session.close();
    }

    static Transactions latestTransactions() {
        return Objects.requireNonNull(LATEST_TRANSACTIONS.get());
    }

    Optional<Transactions> transactions() {
        return transactions;
    }

    <T, E extends Throwable> Optional<T> admit(MethodStatistics method, Task<Optional<T>, E> task) throws E {
        if (ThreadBinding.TERM.get().isPresent()) {
            return task.run();
        }
        var tasks = session.currentTerm().flatMap(this::awaitStart);
        if (tasks.isEmpty() || !tasks.get().enter(method)) {
            method.add(MethodStatistics.Outcome.SKIPPED_INACTIVE);
            return Optional.empty();
        }
        try {
            return ThreadBinding.TERM.run(tasks.get().term(), task);
        } finally {
            tasks.get().exit();
            session.tasks().failOverIfDue(tasks.get());
        }
    }

    private Optional<RunningTasks> awaitStart(Term term) {
        var since = Moment.now();
        synchronized (terms) {
            try {
                while (!terms.containsKey(term)
                        && term.isActive()
                        && since.elapsed().compareTo(START_WAIT) < 0) {
                    terms.wait(Moment.waitMillis(START_WAIT));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            if (!terms.containsKey(term) && term.isActive() && slowStartLoggedFor != term.number()) {
                slowStartLoggedFor = term.number();
                Log.log(
                        Level.WARNING,
                        "No @LeaderOnly method can run in " + term + ", because a listener of TermStarted has not"
                                + " returned. Give its calls a timeout, or move them to another thread.");
            }
            return Optional.ofNullable(terms.get(term));
        }
    }

    private void start(Term term) {
        transactions.ifPresent(term::useTransactions);
        var tasks = new RunningTasks(term);
        startThread("incumbent-deadline", tasks::watch);
        boolean watched = tasks.enter(new MethodStatistics("a listener of TermStarted"));
        try {
            publish(term, new TermStarted(term));
        } finally {
            if (watched) {
                tasks.exit();
            }
        }
        synchronized (terms) {
            terms.put(term, tasks);
            terms.notifyAll();
        }
        electionJobs.values().forEach(job -> startThread("incumbent-election", () -> job.run(term)));
    }

    private void stop(Term term) throws InterruptedException {
        publish(term, new TermStopping(term));
        RunningTasks tasks;
        synchronized (terms) {
            tasks = terms.get(term);
        }
        if (tasks != null) {
            tasks.awaitAll();
        }
        synchronized (terms) {
            terms.remove(term);
        }
    }

    private void publish(Term term, Object event) {
        var unbind = ThreadBinding.TERM.bind(term);
        try {
            events.accept(event);
        } finally {
            unbind.run();
        }
    }

    private static void startThread(String name, Runnable body) {
        var thread = new Thread(body, name);
        thread.setDaemon(true);
        thread.start();
    }
}
