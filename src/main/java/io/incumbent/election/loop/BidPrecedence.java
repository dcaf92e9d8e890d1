package io.incumbent.election.loop;

import io.incumbent.election.EndReason;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.Rank;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Lets a preferred instance bid first: one with a better {@link Rank} or, after a store outage, the previous leader.
 * While this instance defers to another, it only probes the lease, which queries it without acquiring it. Once it has
 * waited, it bids like any other instance until there is a leader again.
 *
 * <p>No store grants or rejects anything because of these rules, so they cannot affect safety. Except for
 * {@link #onPoll}, all methods must be called on the election thread.
 */
public final class BidPrecedence implements TransitionListener, PollListener {

    /** How long a standby leaves a free lease to the instances with the best rank. */
    private static final Duration FIRST_DELAY = Duration.ofMillis(200);

    /** The additional wait for each further rank. The longest delay must leave time for the election itself. */
    private static final Duration DELAY_STEP = Duration.ofMillis(75);

    private static final int MAX_STEPS = 2;

    private final Timing timing;
    private final Advertisement advertisement;
    private final Consumer<Event> inbox;
    private volatile Polled polled = new Polled(Peers.NONE, 0);

    /** When the lease of the last known leader expires. A store failure before then may have interrupted it. */
    private Optional<Deadline> otherLeaderUntil = Optional.empty();

    /** When this instance first saw the lease free since there was last a leader. */
    private Optional<Long> freeSince = Optional.empty();

    private Optional<Outage> outage = Optional.empty();

    /** Whether the lease has been reserved for this instance since there was last a leader. */
    private boolean isSuccessor;

    /** Whether the latest bid came before {@link #earliestBid} and was only a probe, so a real one must follow. */
    private boolean lastBidWasProbe;

    /**
     * A failure of a store that may have kept the leader from renewing.
     *
     * @param outranked whether another instance had a better rank when the outage began. If so, this instance waits
     *     longer after the recovery. Polls cannot show the ranks then, because all heartbeats are overdue.
     * @param recoveredAt when both stores had responded again
     */
    private record Outage(boolean outranked, Optional<Long> recoveredAt) {

        Outage recoveredBy(long now) {
            return new Outage(outranked, Optional.of(recoveredAt.orElse(now)));
        }
    }

    private record Polled(Peers peers, long at) {}

    public BidPrecedence(Timing timing, Advertisement advertisement, Consumer<Event> inbox) {
        this.timing = timing;
        this.advertisement = advertisement;
        this.inbox = inbox;
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        polled = new Polled(poll.peers(), sentAt);
    }

    @Override
    public boolean allowsBid(long now) {
        return Deadline.isDue(earliestBid(now), now);
    }

    /**
     * Returns when this instance may bid, or empty if that is not known yet. The wait for a better rank begins only
     * when the lease is seen free, and the wait for the previous leader only when the stores have recovered.
     */
    private Optional<Deadline> earliestBid(long now) {
        var peers = polled.peers();
        if (isSuccessor) {
            return Optional.of(new Deadline(now));
        }
        var byRank = earliestBidByRank(now);
        boolean defersToPreviousLeader = outage.isPresent() && peers.holderMayResume();
        return defersToPreviousLeader
                ? byRank.flatMap(at -> resumeDeadline(outage.get()).map(at::later))
                : byRank;
    }

    private Optional<Deadline> earliestBidByRank(long now) {
        var delay = delayByRank(now);
        return delay.isZero() ? Optional.of(new Deadline(now)) : freeSince.map(since -> Deadline.after(delay, since));
    }

    /**
     * Returns how long to leave a free lease to others. The delay grows with the number of distinct ranks above this
     * instance's, and is zero if there is none.
     *
     * <p>An instance that ranks last because its work has failed takes the longest delay if the best standby does not
     * also rank last. That standby may not know of the failed work yet, and may still be deferring to this instance.
     * An instance that lacks work always takes the longest delay, because an instance whose session has just failed
     * can become eligible again before any poll shows it.
     */
    private Duration delayByRank(long now) {
        var known = polled;
        var interval = timing.renewInterval();
        var own = advertisement.rank(known.peers().work());
        if (own.lacksWork()) {
            return FIRST_DELAY.plus(DELAY_STEP.multipliedBy(MAX_STEPS));
        }
        var ranks = new TreeSet<>(Rank.order(interval)); // From the worst to the best.
        known.peers().standbys().values().forEach(rank -> ranks.add(rank.after(Duration.ofNanos(now - known.at()))));
        var better = ranks.tailSet(own, false);
        if (better.isEmpty()) {
            return Duration.ZERO;
        }
        boolean yieldsAfterFailedWork =
                own.failures().ranksLast(interval) && !better.last().failures().ranksLast(interval);
        int steps = yieldsAfterFailedWork ? MAX_STEPS : Math.min(better.size() - 1, MAX_STEPS);
        return FIRST_DELAY.plus(DELAY_STEP.multipliedBy(steps));
    }

    private Optional<Deadline> resumeDeadline(Outage recent) {
        return recent.recoveredAt().map(at -> Deadline.after(timing.resumeWindow(recent.outranked()), at));
    }

    @Override
    public Optional<Deadline> wakeAt(Role role, long now) {
        return lastBidWasProbe && freeSince.isPresent() ? earliestBid(now) : Optional.empty();
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (before instanceof Role.Standby && step.role() instanceof Role.Bidding) {
            lastBidWasProbe = !allowsBid(now);
        }
        observeStores(event, now);
        endOutageAfterResumeWindow(now);
        if (step.role() instanceof Role.Leader) {
            onElected();
        } else {
            bidIfWaitIsOver(step.role(), now);
        }
        if (before instanceof Role.SteppingDown ended && step.role() instanceof Role.Standby && isOwnSuccessor(ended)) {
            inbox.accept(new Event.ReleaseNotified(/* isSuccessor= */ true));
        }
    }

    /**
     * After its session has ended, an instance normally lets the standbys bid first. It must not do so for standbys
     * that lack work, which would hand the term back after every failure.
     */
    private boolean isOwnSuccessor(Role.SteppingDown ended) {
        var peers = polled.peers();
        return (ended.reason() == EndReason.FAILED || ended.reason() == EndReason.DETACHED)
                && ended.successor().isEmpty()
                && peers.work().others().keySet().stream().anyMatch(peers.work()::lacksWork)
                && peers.standbys().values().stream().allMatch(Rank::lacksWork);
    }

    private void endOutageAfterResumeWindow(long now) {
        if (Deadline.isDue(outage.flatMap(this::resumeDeadline), now)) {
            outage = Optional.empty();
        }
    }

    private void bidIfWaitIsOver(Role role, long now) {
        if (Deadline.isDue(wakeAt(role, now), now)) {
            lastBidWasProbe = false;
            inbox.accept(Event.bidNow());
        }
    }

    /** Tracks whether the lease is held, free or reserved for this instance, and whether the stores work. */
    private void observeStores(Event event, long now) {
        switch (event) {
            case Event.LeaseResponded(var _, var _, LeaseResponse.Rejected rejected)
            when rejected.holder().record().isPresent() -> onOtherLeader(Deadline.after(rejected.remaining(), now));
            // Despite its name, Reserved is also the response to every probe that finds the lease free.
            case Event.LeaseResponded(var _, var _, LeaseResponse.Reserved _) ->
                freeSince = freeSince.or(() -> Optional.of(now));
            case Event.LeaseResponded(var _, var _, LeaseResponse.Failed _),
                    Event.TermResponded(var _, var _, TermResponse.Failed _) -> onStoreFailure(now);
            case Event.TermRead(var _, var response) when response == ReadResponse.FAILED -> onStoreFailure(now);
            // The read has succeeded. A standby sends it only after the lease store has responded, so both stores work.
            case Event.TermRead _ -> outage = outage.map(it -> it.recoveredBy(now));
            case Event.ReleaseNotified(boolean reservedForSelf, var _) -> isSuccessor |= reservedForSelf;
            case Event _ -> {}
        }
    }

    private void onOtherLeader(Deadline leaseExpiry) {
        otherLeaderUntil = Optional.of(leaseExpiry);
        freeSince = Optional.empty();
        isSuccessor = false;
    }

    private void onElected() {
        otherLeaderUntil = Optional.empty();
        freeSince = Optional.empty();
        isSuccessor = false;
        outage = Optional.empty();
    }

    /** Begins an outage if there may be a leader to interrupt, or marks the current outage as not recovered. */
    private void onStoreFailure(long now) {
        if (outage.isPresent() || Deadline.isPending(otherLeaderUntil, now)) {
            boolean outranked =
                    outage.map(Outage::outranked).orElse(delayByRank(now).isPositive());
            outage = Optional.of(new Outage(outranked, Optional.empty()));
        }
    }
}
