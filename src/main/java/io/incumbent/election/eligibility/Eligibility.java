package io.incumbent.election.eligibility;

import io.incumbent.election.protocol.Event;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands.Pause;
import io.incumbent.election.store.StoreCalls.Target;
import io.incumbent.election.store.StoreError;
import io.incumbent.election.work.FailureBackoff;
import io.incumbent.election.work.WorkEvent;
import io.incumbent.election.work.WorkTracker;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Owns the {@link Candidacy} of this instance. Each component reports the facts that it detects, and draws no
 * conclusion of its own about whether this instance can take over.
 *
 * <p>Past failures of the work, which programs, sessions and health checks report to {@link #work}, only rank this
 * instance last. The health check of an application can also make it ineligible: for election while the application is
 * unhealthy, and for a handover after one failed check or during the backoff that follows an unhealthy step-down.
 *
 * <p>This class is thread-safe.
 */
public final class Eligibility {

    /** What a reason comes from. Each source reports at most one reason, and earlier sources take precedence. */
    public enum Source {
        SHUTDOWN,
        ADOPTION,
        SESSION,
        PROGRAM,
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
    private volatile Optional<Pause> pause = Optional.empty();
    private volatile boolean refusedByPause;
    private volatile boolean defersToOtherDatabase;
    private final Map<Target, StoreError> storeErrors = new ConcurrentSkipListMap<>();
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

    public Candidacy current() {
        var valid =
                reasons.values().stream().filter(reason -> !hasExpired(reason)).toList();
        var storeError = storeErrors.values().stream().findFirst();
        return new Candidacy(valid, awaitingSuccessor, pause, refusedByPause, defersToOtherDatabase, storeError);
    }

    private boolean hasExpired(Ineligibility reason) {
        return reason instanceof Ineligibility.Cooldown(var until) && until.hasPassed(ticker.nanos());
    }

    /** Records whether this instance has handed over its latest term, and no other instance has taken over yet. */
    public void setAwaitingSuccessor(boolean awaiting) {
        awaitingSuccessor = awaiting;
    }

    public void setPause(Optional<Pause> current) {
        pause = current;
    }

    /** Makes this instance bid as soon as the refusal ends. Only the election thread may call this. */
    public void setRefusedByPause(boolean refused) {
        boolean ended = refusedByPause && !refused;
        refusedByPause = refused;
        if (ended) {
            inbox.accept(Event.bidNow());
        }
    }

    public void setDefersToOtherDatabase(boolean defers) {
        defersToOtherDatabase = defers;
    }

    public void setStoreError(Target checked, Optional<StoreError> error) {
        storeErrors.compute(checked, (_, _) -> error.orElse(null));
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
        boolean wasElectable = current().isElectable();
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
        if (!wasElectable && current().isElectable()) {
            return Optional.of(Event.bidNow());
        }
        return candidacyChanged ? Optional.of(new Event.Tick()) : Optional.empty();
    }
}
