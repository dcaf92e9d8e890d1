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

    /** A full claim indicates a backlog if it contains a signal that has waited this long. */
    private static final Duration BACKLOG_AGE = Duration.ofSeconds(1);

    /** A turn costs an additional statement, so turns are at least this far apart, however frequent claims are. */
    private static final Duration MIN_TURN_INTERVAL = Duration.ofMillis(100);

    /** Senders can choose the names of sources, so a round must be bounded. */
    private static final int MAX_SOURCES_PER_ROUND = 100;

    private final SourceSelection sources;
    private final Set<String> served = new HashSet<>();
    private Deadline nextTurnAt;

    SourceRotation(SourceSelection sources, long now) {
        this.sources = sources;
        this.nextTurnAt = new Deadline(now);
    }

    /** Returns the sources that the next claim tries first, or empty if the next claim is an ordinary one. */
    synchronized Optional<SourceSelection> nextTurn(long now) {
        boolean hasOneSource = !sources.inverted() && sources.names().size() == 1;
        boolean roundInProgress = !served.isEmpty();
        if (!roundInProgress || hasOneSource || !nextTurnAt.hasPassed(now)) {
            return Optional.empty();
        }
        nextTurnAt = Deadline.after(MIN_TURN_INTERVAL, now);
        return Optional.of(sources.without(served));
    }

    /** Records the signals that a turn claimed from its preferred sources. */
    synchronized void recordTurn(List<ClaimedSignal> signals, int requested) {
        markServed(signals, signals.size() == requested);
    }

    /** Records the result of a claim for all sources. */
    synchronized void recordClaim(List<ClaimedSignal> signals, int requested) {
        boolean backlog = signals.size() == requested
                && signals.stream().anyMatch(signal -> signal.retryAge().compareTo(BACKLOG_AGE) >= 0);
        markServed(signals, backlog);
    }

    private void markServed(List<ClaimedSignal> signals, boolean roundContinues) {
        if (roundContinues && served.size() < MAX_SOURCES_PER_ROUND) {
            signals.forEach(signal -> served.add(signal.source()));
        } else {
            served.clear();
        }
    }
}
