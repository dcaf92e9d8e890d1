package io.incumbent.election.handover;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.WorkKind;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.Rank;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes a leader that lacks work hand over to a standby with a program or a session socket. This also happens in
 * maintenance mode, because it interrupts no work and starts the work that has stopped.
 *
 * <p>Unlike a failback, this waits for no backoff, because failing work has to be retried somewhere. The successor
 * gives the term back only if it cannot keep it, as when its process exits.
 */
public final class LeaderWithoutWork implements PollListener {

    private static final Log LOG = Log.of(LeaderWithoutWork.class);

    private final Timing timing;
    private final int priority;
    private final boolean failbackEnabled;
    private final Handover handover;
    private final AtomicBoolean inProgress = new AtomicBoolean();

    /** When each standby may be chosen again, so that one that does not respond cannot keep the others out. */
    private final Map<String, Deadline> retryAt = new HashMap<>();

    public LeaderWithoutWork(Timing timing, int priority, boolean failbackEnabled, Handover handover) {
        this.timing = timing;
        this.priority = priority;
        this.failbackEnabled = failbackEnabled;
        this.handover = handover;
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        var term = role.verifiedRecord(sentAt).map(LeaderRecord::term);
        retryAt.values().removeIf(at -> term.isEmpty() || at.hasPassed(sentAt));
        if (term.isEmpty() || !poll.peers().work().selfLacksWork()) {
            return;
        }
        var successor = bestSuccessor(poll.peers());
        if (successor.isPresent() && inProgress.compareAndSet(false, true)) {
            retryAt.put(successor.get(), Deadline.after(timing.ttl().multipliedBy(2), sentAt));
            LOG.warn(LogMessage.of("handing over because this instance has neither a program nor a session socket")
                    .with("successor", successor.get()));
            handover.stepDown(StepDownRequest.withoutWork(term.get(), successor.get()), reply -> {
                reply.failure().ifPresent(reason -> LOG.warn("cannot hand over to an instance with work: " + reason));
                inProgress.set(false);
            });
        }
    }

    private Optional<String> bestSuccessor(Peers peers) {
        Comparator<Map.Entry<String, Rank>> order = Map.Entry.comparingByValue(Rank.order(timing.renewInterval()));
        return peers.standbys().entrySet().stream()
                .filter(it -> peers.work().kindOf(it.getKey()).isContinuous() && !retryAt.containsKey(it.getKey()))
                .filter(it -> !wouldFailBackToSelf(it.getValue(), peers))
                .max(order)
                .map(Map.Entry::getKey);
    }

    /**
     * An instance of an earlier release fails back even to an instance that lacks work. If its priority lies between
     * the successor's and this instance's, the term could circle among the three until that instance is upgraded.
     */
    private boolean wouldFailBackToSelf(Rank successor, Peers peers) {
        return failbackEnabled
                && peers.standbys().entrySet().stream()
                        .filter(it -> peers.work().kindOf(it.getKey()) == WorkKind.UNKNOWN)
                        .mapToInt(it -> it.getValue().priority())
                        .anyMatch(between -> successor.priority() < between && between < priority);
    }
}
