package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/** The application's work under one term. It runs the start callback and then the stop callback, on its own thread. */
final class Work {

    record Callbacks(TermCallback onStart, TermCallback onStop) {}

    private static final Duration STOP_RETRY_DELAY = Duration.ofSeconds(1);

    private final Term term;
    private final Callbacks callbacks;
    private final Runnable onChange;
    private final Thread thread = new Thread(this::run, "incumbent-callbacks");
    private volatile boolean started;
    private volatile boolean ended;
    private boolean overrunLogged;

    Work(Term term, Callbacks callbacks, Runnable onChange) {
        this.term = term;
        this.callbacks = callbacks;
        this.onChange = onChange;
    }

    void start() {
        try {
            thread.setDaemon(true);
            thread.start();
        } catch (OutOfMemoryError e) {
            term.signalFailure();
            ended = true;
            throw e;
        }
    }

    Term term() {
        return term;
    }

    /** Returns the term if the application may use it. From then on, the stop callback is certain to run. */
    Optional<Term> activeTerm() {
        return started && term.isActive() ? Optional.of(term) : Optional.empty();
    }

    /** Returns whether the stop callback has returned normally, or the work never started. */
    boolean hasEnded() {
        return ended;
    }

    boolean isOverdue() {
        return !ended && term.remaining().isZero();
    }

    /** Returns whether the caller is part of this work, and therefore cannot wait for it. */
    boolean includesCurrentThread() {
        return Thread.currentThread().equals(thread) || ThreadBinding.TERM.get().equals(Optional.of(term));
    }

    /** Logs once that the work has missed its deadline. The lock keeps the JVM from exiting before it is written. */
    synchronized void logOverrun() {
        if (started && !overrunLogged && isOverdue()) {
            overrunLogged = true;
            Log.log(
                    Level.WARNING,
                    "The work under " + term + " has not stopped by its deadline, so another replica may be active."
                            + " It was told to stop because " + term.stopReason() + ".");
        }
    }

    private void run() {
        // Logging can block, so it precedes the check of the term, and it never delays the stop callback.
        Log.log(Level.INFO, "This process is active in ".concat(term.toString()));
        if (term.isActive()) {
            started = true;
            runStartCallback();
            term.awaitStop();
            runStopCallback();
            logOverrun();
        }
        Log.log(
                Level.INFO,
                String.join(" ", "The work under", term.toString(), "has stopped because", term.stopReason()));
        ended = true;
        onChange.run();
    }

    private void runStartCallback() {
        try {
            callbacks.onStart().accept(term);
        } catch (Throwable e) {
            term.fail(e);
            onChange.run();
        }
    }

    /** After an exception, the work may still be running. Only a normal return proves that it has ended. */
    private void runStopCallback() {
        for (var level = Level.ERROR; ; level = Level.DEBUG) {
            Thread.interrupted(); // An earlier callback may have left the thread interrupted.
            try {
                callbacks.onStop().accept(term);
                return;
            } catch (Throwable e) {
                Log.log(
                        level,
                        "The stop callback failed, so the stop of " + term
                                + " is not confirmed. The callback is retried every second until it returns normally.",
                        e);
            }
            Thread.interrupted();
            try {
                Thread.sleep(STOP_RETRY_DELAY.toMillis());
            } catch (InterruptedException ignored) {
                // Retry early.
            }
        }
    }
}
