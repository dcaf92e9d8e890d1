package io.incumbent.election.history;

import io.incumbent.election.store.TermStore.GapCause;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.commons.lang3.function.FailableRunnable;

/**
 * Tracks each <em>gap</em>, a period in which this instance saw no leader, and writes its cause to the history as soon
 * as PostgreSQL is available. The election thread updates the report after each step. Nothing is written for a gap with
 * an unknown cause, so another instance can still supply one.
 */
public final class GapReport implements FailableRunnable<Exception> {

    /** The maximum number of unwritten gaps, which is enough for about an hour of one-minute outages. */
    static final int MAX_PENDING = 64;

    private final Consumer<GapCause> causeWriter;
    private final Ticker ticker;
    private long lastKnownTerm;
    private Optional<OpenGap> openGap = Optional.empty();
    /**
     * The gaps that have not been written yet. Each entry is a function of the current time, because a {@link GapCause}
     * contains elapsed times, which must be computed just before the write.
     */
    private final BlockingDeque<LongFunction<GapCause>> pending = new LinkedBlockingDeque<>(MAX_PENDING);

    /** The cause of a gap, as stored in a {@link GapCause}. */
    public record Reason(String code, Optional<String> detail) {}

    private record OpenGap(long startedAt, Optional<Reason> reason) {}

    /** @param causeWriter writes one cause, and throws a runtime exception if the write may have failed */
    public GapReport(Consumer<GapCause> causeWriter, Ticker ticker) {
        this.causeWriter = causeWriter;
        this.ticker = ticker;
    }

    /** Records that no leader is known. The first known cause of a gap is kept. */
    public void recordLeaderless(Supplier<Optional<Reason>> reason, long now) {
        var gap = openGap.orElseGet(() -> new OpenGap(now, Optional.empty()));
        openGap = Optional.of(gap.reason().isPresent() ? gap : new OpenGap(gap.startedAt(), reason.get()));
    }

    /** Records that this instance or another one is known to be the leader, which ends the current gap. */
    public void recordLeader(long term, boolean isSelf, long now) {
        long previousTerm = lastKnownTerm;
        var reason = openGap.flatMap(OpenGap::reason);
        if (reason.isPresent()) {
            long startedAt = openGap.orElseThrow().startedAt();
            enqueue(writtenAt -> new GapCause(
                    reason.get().code(),
                    reason.get().detail(),
                    previousTerm,
                    term,
                    isSelf,
                    Duration.ofNanos(writtenAt - startedAt),
                    Duration.ofNanos(writtenAt - now)));
        }
        openGap = Optional.empty();
        lastKnownTerm = term;
    }

    private void enqueue(LongFunction<GapCause> cause) {
        while (!pending.offerLast(cause)) {
            pending.pollFirst(); // The queue is full, so drop the oldest gap.
        }
    }

    /** Writes the pending gaps, oldest first. If a write fails, that gap and all later ones wait for the next run. */
    @Override
    public synchronized void run() {
        for (var next = pending.peekFirst(); next != null; next = pending.peekFirst()) {
            causeWriter.accept(next.apply(ticker.nanos()));
            pending.remove(next);
        }
    }
}
