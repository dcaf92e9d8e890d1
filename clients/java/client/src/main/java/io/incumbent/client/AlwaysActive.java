package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;

/** Makes up terms for development, without an instance. */
final class AlwaysActive extends SessionThread {

    /** Lower than every real term, so a system that checks fencing tokens never prefers it. */
    private static final long TERM = 0;

    private final CompletableFuture<Term> firstStart;

    AlwaysActive(Work.Callbacks callbacks) {
        this(callbacks, new CompletableFuture<>());
    }

    private AlwaysActive(Work.Callbacks callbacks, CompletableFuture<Term> firstStart) {
        super(new Work.Callbacks(
                term -> {
                    firstStart.complete(term);
                    callbacks.onStart().accept(term);
                },
                callbacks.onStop()));
        this.firstStart = firstStart;
    }

    /** Returns once the session is active, so that a test does not have to wait for that. */
    @Override
    void open() {
        Log.log(
                Level.WARNING,
                "The always-active mode is on. This process works without an election, and its transactions are"
                        + " not fenced. Use this mode only for development and tests.");
        super.open();
        firstStart.join();
    }

    @Override
    boolean isAttached() {
        return false;
    }

    @Override
    void run() {
        var term = Term.simulated(TERM);
        try {
            for (; start(term).isPresent(); term = Term.simulated(TERM)) {
                term.awaitStop();
                term.replaceDeadline(
                        Moment.now(),
                        term.grant().stopTimeout().plus(term.grant().period()));
                awaitWorkEnded();
                pauseUnlessClosing(RESTART_DELAY);
            }
        } finally {
            firstStart.complete(term);
        }
    }
}
