package io.incumbent.webhook.dispatch;

import io.incumbent.platform.time.Deadline;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps one source's backlog from delaying the other sources of a target. An ordinary claim takes the oldest signals of
 * all sources. If it finds a backlog, a <em>round</em> begins, in which some claims are <em>turns</em>: they prefer
 * the sources that the round has not served yet. The round ends when a turn is not full, or the backlog is gone.
 */
final class SourceRotation {

    /** A full claim indicates a backlog if it contains a signal that has been in the queue this long. */
    private static final Duration BACKLOG_AGE = Duration.ofSeconds(1);

    /** A turn costs an additional statement, so turns are at least this far apart, however frequent claims are. */
    private static final Duration MIN_TURN_INTERVAL = Duration.ofMillis(100);

    /** A round in progress, which knows the sources that it has served. */
    private static final class Round {

        /** Senders can choose the names of sources, so a round must be bounded. */
        private static final int MAX_SOURCES = 100;

        private final Set<String> served = new HashSet<>();

        void serve(List<ClaimedSignal> signals) {
            signals.forEach(signal -> served.add(signal.source()));
        }

        SourceSelection unserved(SourceSelection sources) {
            return sources.without(served);
        }

        boolean isAtLimit() {
            return served.size() >= MAX_SOURCES;
        }
    }

    private final SourceSelection sources;
    private Optional<Round> round = Optional.empty();
    private Deadline nextTurnAt;

    SourceRotation(SourceSelection sources, long now) {
        this.sources = sources;
        this.nextTurnAt = new Deadline(now);
    }

    /** Returns the sources that the next claim tries first, or empty if the next claim is an ordinary one. */
    synchronized Optional<SourceSelection> nextTurn(long now) {
        boolean hasOneSource = !sources.inverted() && sources.names().size() == 1;
        if (round.isEmpty() || hasOneSource || !nextTurnAt.hasPassed(now)) {
            return Optional.empty();
        }
        nextTurnAt = Deadline.after(MIN_TURN_INTERVAL, now);
        return Optional.of(round.get().unserved(sources));
    }

    /** Records the signals that a turn claimed from its preferred sources. */
    synchronized void recordTurn(List<ClaimedSignal> signals, int requested) {
        boolean full = signals.size() == requested;
        round = full ? advanceRound(signals) : Optional.empty();
    }

    /** Records the result of a claim for all sources. */
    synchronized void recordClaim(List<ClaimedSignal> signals, int requested) {
        boolean backlog = signals.size() == requested
                && signals.stream().anyMatch(signal -> signal.timeInQueue().compareTo(BACKLOG_AGE) >= 0);
        round = backlog ? advanceRound(signals) : Optional.empty();
    }

    /** Begins or continues a round with the given signals. Returns empty if the round has reached its limit. */
    private Optional<Round> advanceRound(List<ClaimedSignal> signals) {
        var current = round.orElseGet(Round::new);
        if (current.isAtLimit()) {
            return Optional.empty();
        }
        current.serve(signals);
        return Optional.of(current);
    }
}
