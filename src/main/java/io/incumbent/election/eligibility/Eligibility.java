package io.incumbent.election.eligibility;

import io.incumbent.election.eligibility.Ineligibility.ByOperator;
import io.incumbent.election.eligibility.Ineligibility.ForElection;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.store.Poll;
import io.incumbent.election.work.FailureBackoff;
import io.incumbent.election.work.WorkEvent;
import io.incumbent.election.work.WorkTracker;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Decides whether this instance may bid, and whether a leader may hand over to it. The second question is the stricter
 * one, because a handover ends the term of a leader that could have continued. Every {@link Ineligibility} therefore
 * prevents a handover to this instance, but only those that are {@link ForElection} prevent a bid.
 *
 * <p>Past failures of the work, which programs, sessions and health checks report to {@link #work}, only rank this
 * instance last. The health check of an application can also make it ineligible: for election while the application is
 * unhealthy, and for a handover after one failed check or during the backoff that follows an unhealthy step-down.
 *
 * <p>This class is thread-safe.
 */
public final class Eligibility {

    /** The value of the {@code candidacy} column for an instance that may take over. */
    public static final String STANDING = "standing";

    /** What a reason comes from. Each source reports at most one reason, and earlier sources take precedence. */
    public enum Source {
        SHUTDOWN,
        SESSION,
        APPLICATION,
        CONFIGURATION,
        OPERATOR,
        BACKOFF,
        HANDOVER
    }

    private final Ticker ticker;
    private final Consumer<Event> inbox;
    private final FailureBackoff backoff;
    private final WorkTracker work;
    private volatile Map<Source, Ineligibility> reasons = Map.of();
    private volatile boolean awaitingSuccessor;
    private final AtomicLong version = new AtomicLong();

    /**
     * @param inbox wakes the election loop after a change
     * @param enabled false if this instance must never become the leader
     */
    public Eligibility(Ticker ticker, Consumer<Event> inbox, boolean enabled) {
        this.ticker = ticker;
        this.inbox = inbox;
        this.backoff = new FailureBackoff(ticker);
        this.work = new WorkTracker(ticker, backoff, () -> reasons.containsKey(Source.SHUTDOWN), () -> {
            version.incrementAndGet();
            inbox.accept(new Event.Tick());
        });
        reportQuietly(Source.CONFIGURATION, enabled ? Optional.empty() : Optional.of(new Ineligibility.Disabled()));
    }

    public WorkTracker work() {
        return work;
    }

    public FailureBackoff backoff() {
        return backoff;
    }

    /** Applies the stored failures, and the time that has passed since the previous poll. */
    public void onPoll(Poll poll, long sentAt, Duration renewInterval) {
        backoff.onPoll(poll, sentAt);
        work.apply(new WorkEvent.Tick());
        refreshBackoff(renewInterval);
    }

    /** Begins or ends the backoff after failed health checks. */
    public void refreshBackoff(Duration renewInterval) {
        report(
                Source.BACKOFF,
                backoff.preventsHandover(renewInterval) ? Optional.of(new Ineligibility.Backoff()) : Optional.empty());
    }

    /** Returns why this instance may not bid, or empty if it may. */
    public Optional<ForElection> forElection() {
        return first(ForElection.class, reason -> !isWaived(reason));
    }

    /**
     * A leader that hands over is often unhealthy or in a cooldown. Until a successor has taken over, it may bid
     * nevertheless, because the group is better off with its former leader than with none.
     */
    private boolean isWaived(ForElection reason) {
        return awaitingSuccessor
                && (reason instanceof Ineligibility.Unhealthy || reason instanceof Ineligibility.Cooldown);
    }

    /** Records whether this instance has handed over its latest term, and no other instance has taken over yet. */
    public void setAwaitingSuccessor(boolean awaiting) {
        awaitingSuccessor = awaiting;
    }

    public Optional<Ineligibility.Unhealthy> unhealthy() {
        return first(Ineligibility.Unhealthy.class, _ -> true);
    }

    /** Returns whether this instance accepts application sessions, but none is ready to work. */
    public boolean isDetached() {
        return first(Ineligibility.Detached.class, _ -> true).isPresent();
    }

    /** Returns why a leader may not hand over to this instance, or empty if it may. */
    public Optional<Ineligibility> forSuccession() {
        return first(Ineligibility.class, _ -> true);
    }

    public boolean isAllowedByOperator() {
        return first(ByOperator.class, _ -> true).isEmpty();
    }

    /** Returns the value for the {@code candidacy} column. */
    public String candidacy() {
        return forSuccession().map(Ineligibility::candidacy).orElse(STANDING);
    }

    /** Returns a number that increases whenever the candidacy or the state of the work may have changed. */
    public long version() {
        return version.get();
    }

    /**
     * Replaces the reason from a source, and wakes the election loop. The loop writes an instance heartbeat, so that
     * other instances see the change. An instance that has become electable also bids, in case there is no leader.
     */
    public void report(Source source, Optional<Ineligibility> reason) {
        replaceReason(source, reason).ifPresent(inbox);
    }

    /** Like {@link #report}, for a reason that the next write to this instance's row publishes anyway. */
    public void reportQuietly(Source source, Optional<Ineligibility> reason) {
        var _ = replaceReason(source, reason);
    }

    /** Returns the event with which to wake the election loop, or empty if the change does not concern it. */
    private synchronized Optional<Event> replaceReason(Source source, Optional<Ineligibility> reason) {
        var before = reasons;
        var after = new EnumMap<Source, Ineligibility>(Source.class);
        after.putAll(before);
        after.compute(source, (_, _) -> reason.orElse(null));
        reasons = after;
        var oldCandidacy = Optional.ofNullable(before.get(source)).map(Ineligibility::candidacy);
        boolean candidacyChanged = !oldCandidacy.equals(reason.map(Ineligibility::candidacy));
        if (candidacyChanged) {
            version.incrementAndGet();
        }
        if (blocksElection(before) && !blocksElection(after)) {
            return Optional.of(Event.bidNow());
        }
        return candidacyChanged ? Optional.of(new Event.Tick()) : Optional.empty();
    }

    private static boolean blocksElection(Map<Source, Ineligibility> reasons) {
        return reasons.values().stream().anyMatch(ForElection.class::isInstance);
    }

    /** Returns the matching reason with the highest precedence. An expired cooldown does not count. */
    private <T> Optional<T> first(Class<T> kind, Predicate<T> applies) {
        for (var reason : reasons.values()) {
            boolean expired = reason instanceof Ineligibility.Cooldown(var until) && until.hasPassed(ticker.nanos());
            if (kind.isInstance(reason) && !expired && applies.test(kind.cast(reason))) {
                return Optional.of(kind.cast(reason));
            }
        }
        return Optional.empty();
    }
}
