package io.incumbent.election.handover;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Rank;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Hands leadership over to an instance of higher priority once that instance has been eligible for the failback delay.
 * Each leader measures the delay anew in its term, so a failback does not undo a switchover at once. If the work has
 * failed on the preferred instance, the failback also waits for that instance's backoff.
 */
public final class Failback implements PollListener {

    private static final Log LOG = Log.of(Failback.class);

    private final Duration delay;
    private final Duration retryDelay;
    private final Duration renewInterval;
    private final int priority;
    private final Handover handover;
    private final Map<String, Deadline> dueAt = new TreeMap<>();
    private final AtomicBoolean inProgress = new AtomicBoolean();
    private Optional<Term> lastTerm = Optional.empty();

    public Failback(Duration delay, Timing timing, int priority, Handover handover) {
        this.delay = delay;
        // An attempt can interrupt the work, so even a short delay must not make it repeat continuously.
        this.retryDelay = ComparableUtils.max(delay, timing.ttl());
        this.renewInterval = timing.renewInterval();
        this.priority = priority;
        this.handover = handover;
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        boolean paused = poll.commands().pause().isPresent();
        if (inProgress.get() && paused) {
            handover.cancelPendingFailback();
        }
        var preferred = new TreeMap<>(poll.peers().standbys());
        preferred.values().removeIf(rank -> rank.priority() <= priority || rank.lacksWork());
        var currentTerm = role.verifiedRecord(sentAt).map(LeaderRecord::term);
        updateDueTimes(currentTerm, preferred.keySet(), sentAt);
        var successor = bestDueInstance(preferred, sentAt);
        if (currentTerm.isPresent() && !paused && successor.isPresent() && inProgress.compareAndSet(false, true)) {
            dueAt.put(successor.get(), Deadline.after(retryDelay, sentAt)); // In case this attempt fails.
            LOG.info(LogMessage.of("failing back to an instance of higher priority")
                    .with("successor", successor.get()));
            handover.stepDown(StepDownRequest.failback(currentTerm.get(), successor.get()), reply -> {
                reply.failure().ifPresent(reason -> LOG.warn("cannot fail back: " + reason));
                inProgress.set(false);
            });
        }
    }

    /** Starts the delay for each preferred instance that is new, or for all of them in a new term. */
    private void updateDueTimes(Optional<Term> currentTerm, Set<String> preferred, long now) {
        if (!currentTerm.equals(lastTerm)) {
            dueAt.clear();
        }
        lastTerm = currentTerm;
        dueAt.keySet().retainAll(preferred);
        preferred.forEach(instance -> dueAt.putIfAbsent(instance, Deadline.after(delay, now)));
    }

    private Optional<String> bestDueInstance(Map<String, Rank> preferred, long now) {
        return preferred.entrySet().stream()
                .filter(entry ->
                        Objects.requireNonNull(dueAt.get(entry.getKey())).hasPassed(now))
                .filter(entry -> !entry.getValue().failures().isBackingOff(renewInterval))
                .max(Map.Entry.comparingByValue(Rank.order(renewInterval)))
                .map(Map.Entry::getKey);
    }
}
