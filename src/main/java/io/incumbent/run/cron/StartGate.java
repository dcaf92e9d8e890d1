package io.incumbent.run.cron;

import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Decides between the start of a run and a planned change of leader. The change waits for a moment at which nothing is
 * running, being started or about to be due, and only then closes the gate.
 */
final class StartGate {

    /** A handover takes a fraction of this, so one that begins earlier does not delay the next run. */
    static final Duration CLEARANCE = Duration.ofSeconds(1);

    private final Ticker ticker;

    /** The runs whose processes may exist, plus one while a transaction may be recording new runs. */
    private int holders;

    private CompletableFuture<Void> empty = CompletableFuture.completedFuture(null);
    private Optional<Deadline> nextRun = Optional.empty();
    private Optional<CompletableFuture<Void>> awaitedQuiet = Optional.empty();
    private Optional<Long> waitingSince = Optional.empty();
    private boolean closed;
    private boolean closedForGood;

    StartGate(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Returns whether the gate is open. If so, the caller must call {@link #leave}. */
    synchronized boolean enter() {
        if (closed) {
            return false;
        }
        if (holders++ == 0) {
            empty = new CompletableFuture<>();
        }
        return true;
    }

    void leave() {
        CompletableFuture<Void> emptied;
        synchronized (this) {
            if (--holders > 0) {
                return;
            }
            emptied = empty;
        }
        emptied.complete(null);
        checkQuiet();
    }

    /** Completes when the current holders have left. */
    synchronized CompletableFuture<Void> whenEmpty() {
        return empty;
    }

    synchronized void expect(Optional<Deadline> next) {
        nextRun = next;
    }

    /** Returns a stage that completes at the next quiet moment, or empty if this is one. */
    synchronized Optional<CompletionStage<?>> awaitQuiet() {
        if (isQuiet()) {
            return Optional.empty();
        }
        var quiet = awaitedQuiet.orElseGet(CompletableFuture::new);
        awaitedQuiet = Optional.of(quiet);
        waitingSince = Optional.of(waitingSince.orElseGet(ticker::nanos));
        return Optional.of(quiet);
    }

    /** Like {@link #awaitQuiet}, but also closes the gate if this is a quiet moment. */
    synchronized Optional<CompletionStage<?>> closeIfQuiet() {
        var busy = awaitQuiet();
        if (busy.isEmpty()) {
            close(/* forGood= */ false);
        }
        return busy;
    }

    /** Call this regularly, because a moment can become quiet just by the passing of time. */
    void checkQuiet() {
        Optional<CompletableFuture<Void>> quiet;
        synchronized (this) {
            if (!isQuiet()) {
                return;
            }
            quiet = awaitedQuiet;
            awaitedQuiet = Optional.empty();
        }
        quiet.ifPresent(stage -> stage.complete(null));
    }

    /** A run that has been due for longer is not waited for, because a store must be keeping it from starting. */
    private boolean isQuiet() {
        long now = ticker.nanos();
        boolean isRunNear = nextRun.filter(next -> Math.abs(next.nanos() - now) < CLEARANCE.toNanos())
                .isPresent();
        return holders == 0 && (closed || !isRunNear);
    }

    synchronized void close(boolean forGood) {
        closed = true;
        closedForGood |= forGood;
        waitingSince = Optional.empty();
    }

    /** Ends a planned change, whether or not it took place. */
    synchronized void open() {
        closed = closedForGood;
        waitingSince = Optional.empty();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Returns how long a planned change has been waiting, or empty if none is. */
    synchronized Optional<Duration> waitedFor() {
        return waitingSince.map(since -> Duration.ofNanos(ticker.nanos() - since));
    }
}
