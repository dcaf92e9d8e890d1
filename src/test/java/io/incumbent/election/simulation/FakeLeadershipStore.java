package io.incumbent.election.simulation;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Candidacy;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.GroupWork;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory model of the election data in PostgreSQL: the leadership row, the released bids, and a commit log from
 * which a failover to a lagging replica can be simulated.
 */
final class FakeLeadershipStore {

    private final Ticker clock;
    private final PlantedBug bug;
    private final FakeTimeline timeline;
    private final List<Commit> commits = new ArrayList<>();
    private final Map<Bid, Long> releaseTimes = new HashMap<>();
    /** The candidacy that each instance reported in its last heartbeat. */
    private final Map<String, String> candidacies = new LinkedHashMap<>();

    private final Map<String, Confirmation> confirmations = new LinkedHashMap<>();
    /** When the last term of each instance expired, unless the instance released that term. */
    private final Map<String, Long> termExpiryByInstance = new HashMap<>();

    private final Set<String> cordonedInstances = new HashSet<>();

    private @Nullable Row row;
    /** The real time at which the election was paused. */
    private Optional<Long> pausedAt = Optional.empty();
    /** The real time at which the holder last changed. Only the invariant checks read it. */
    private long holderChangedAt;

    private long previousTermRenewedAt;

    FakeLeadershipStore(Ticker clock, PlantedBug bug) {
        this.clock = clock;
        this.bug = bug;
        this.timeline = new FakeTimeline(clock, bug);
    }

    /** Caps the term's expiry at one TTL from now. {@link FakeLease} does the same for the lease. */
    private void capExpiry(Duration callerTtl, long now, long realTime) {
        activeRow().ifPresent(current -> {
            var ttl = bug == PlantedBug.CAPPED_WITHOUT_RECORDED_TTL ? callerTtl : current.grant.ttl();
            if (current.expiresAt - now > ttl.toNanos() || bug == PlantedBug.CAPPED_ON_EVERY_REJECTION) {
                capTermExpiry(bug == PlantedBug.CAPPED_TO_CALLERS_TTL ? callerTtl : ttl, now, realTime);
            }
        });
    }

    private void capTermExpiry(Duration maxRemaining, long now, long realTime) {
        activeRow()
                .ifPresent(current -> commit(
                        new Row(
                                current.record,
                                current.grant,
                                now + maxRemaining.toNanos(),
                                false,
                                current.reservation,
                                current.lineage),
                        realTime));
    }

    private void notePromotion(String caller, Duration ttl, long realTime) {
        timeline.onHeartbeat(caller, ttl);
        if (row != null) {
            var noted = timeline.noted(row.lineage, row.grant.ttl(), row.grant.databaseTime(), ttl);
            if (!noted.equals(row.lineage)) {
                commit(new Row(row.record, row.grant, row.expiresAt, row.released, row.reservation, noted), realTime);
            }
        }
    }

    /** Caps the term's expiry at the given duration. Used only by planted bugs. */
    void capTermExpiry(Duration maxRemaining, long realTime) {
        if (activeRow()
                .filter(current -> remaining(current).compareTo(maxRemaining) > 0)
                .isPresent()) {
            capTermExpiry(maxRemaining, clock.nanos(), realTime);
        }
    }

    /** @param continuity empty if the caller keeps its lease in PostgreSQL */
    TermResponse claim(Bid bid, Term highest, Duration ttl, Optional<Continuity> continuity, long realTime) {
        var lockWaitTime = Duration.ofMillis(bug == PlantedBug.CAPPED_FROM_BEFORE_A_WAIT ? 1_000 : 0);
        capExpiry(ttl, clock.nanos() - lockWaitTime.toNanos(), realTime);
        if (continuity.isPresent()) {
            notePromotion(bid.instance(), ttl, realTime);
        }
        var inherited = Optional.ofNullable(row).filter(it -> timeline.isUnconfirmed(it.lineage, continuity));
        if (cordonedInstances.contains(bid.instance()) && bug != PlantedBug.CLAIM_IGNORES_CORDON) {
            return bug == PlantedBug.CORDON_REPORTED_AS_VACANT ? reject() : new TermResponse.Cordoned();
        }
        if (releaseTimes.keySet().stream().anyMatch(releasedBid -> covers(releasedBid, bid))) {
            return reject();
        }
        if (row != null && row.isHeldBy(bid) && inherited.isEmpty()) {
            return grant(row.record, ttl, continuity, realTime);
        }
        var reservation = Optional.ofNullable(row).flatMap(Row::reservation);
        if (activeRow().isPresent() && !Reservation.bugGrantsUnconditionally(bug, reservation, bid)) {
            return reject();
        }
        Optional<Duration> reservationRemaining = row != null && row.released
                ? reservation.flatMap(existing -> existing.remainingBlockTime(bid, clock.nanos(), bug))
                : Optional.empty();
        if (reservationRemaining.isPresent()) {
            return bug == PlantedBug.RESERVATION_REPORTED_AS_VACANT
                    ? reject()
                    : new TermResponse.Reserved(reservationRemaining.get());
        }
        long pauseReadTime = bug == PlantedBug.PAUSE_READ_BEFORE_A_WAIT ? realTime - 1_000_000_000 : realTime;
        boolean blockedByPause = bug == PlantedBug.PAUSE_BLOCKS_ALL_CLAIMS
                ? !isReservedFor(bid)
                : hasUnreleasedTerm() && !namesInstance(bid.instance());
        if (blockedByPause && pausedAt.filter(at -> pauseReadTime - at >= 0).isPresent()) {
            return new TermResponse.Paused();
        }
        var waiting = inherited.filter(
                it -> it.isHeldBy(bid) || !timeline.hasWaited(it.lineage, continuity.orElseThrow(), it.released));
        if (waiting.isPresent()) {
            return timeline.reject(waiting.get().lineage, timeline.remainingWait(waiting.get().lineage));
        }
        long storedTerm = row == null ? 0 : row.record.term().number();
        long highestKnownTerm =
                bug == PlantedBug.TERM_FROM_POSTGRESQL_ALONE ? storedTerm : Math.max(storedTerm, highest.number());
        if (highestKnownTerm == Long.MAX_VALUE) {
            return new TermResponse.Failed(); // bigint out of range
        }
        holderChangedAt = realTime;
        if (row != null && !row.released) {
            termExpiryByInstance.put(row.record.instance(), row.expiresAt);
        }
        termExpiryByInstance.remove(bid.instance());
        previousTermRenewedAt = row == null ? clock.nanos() : row.grant.databaseTime();
        long term = inherited
                .map(it -> timeline.termAfterWait(it.lineage, it.record.term(), new Term(highestKnownTerm)))
                .orElse(highestKnownTerm + 1);
        return grant(
                new LeaderRecord(bid, new Term(term), bid.instance(), Instant.ofEpochSecond(0, realTime)),
                ttl,
                continuity,
                realTime);
    }

    /**
     * Returns whether the bid may claim a term. While the election is paused, it may not replace another
     * instance's unreleased term.
     */
    boolean mayClaim(Bid bid) {
        return pausedAt.isEmpty() || !hasUnreleasedTerm() || namesInstance(bid.instance());
    }

    private boolean namesInstance(String instance) {
        return row != null && row.record.instance().equals(instance);
    }

    boolean hasUnreleasedTerm() {
        return row != null && !row.released;
    }

    boolean isReservedFor(Bid bid) {
        return Optional.ofNullable(row).filter(current -> current.released).flatMap(Row::reservation).stream()
                .anyMatch(reservation -> reservation.isReservedFor(bid, clock.nanos()));
    }

    void setPaused(boolean isPaused, long realTime) {
        pausedAt = isPaused ? Optional.of(realTime) : Optional.empty();
    }

    void setCordoned(String instance, boolean cordoned) {
        if (cordoned) {
            cordonedInstances.add(instance);
        } else {
            cordonedInstances.remove(instance);
        }
    }

    Optional<ActiveCommands.Pause> pause() {
        return pausedAt.map(_ -> new ActiveCommands.Pause(Instant.EPOCH, Optional.empty()));
    }

    Optional<String> latestHolder() {
        return Optional.ofNullable(row).map(current -> current.record.instance());
    }

    /** Renews the term. This succeeds even after the term has expired, unless another bid has claimed a new one. */
    TermResponse renew(Bid bid, Term term, Duration ttl, Optional<Continuity> continuity, long realTime) {
        timeline.onHeartbeat(bid.instance(), ttl);
        if (!holds(bid, term)) {
            return reject();
        }
        var current = requireNonNull(row);
        return timeline.isUnconfirmed(current.lineage, continuity)
                ? timeline.reject(current.lineage, Duration.ZERO)
                : grant(current.record, ttl, continuity, realTime);
    }

    /**
     * Returns whether the term is held or free. If the leader is stepping down and {@code reader} is eligible, this
     * also records {@code reader} as a confirmed successor candidate.
     */
    ReadResponse read(String reader, boolean eligible, Duration ttl, long realTime) {
        if (bug != PlantedBug.NOT_CAPPED_ON_READ) {
            capExpiry(ttl, clock.nanos(), realTime);
        }
        notePromotion(reader, ttl, realTime);
        confirmStandby(reader, eligible, ttl);
        if (activeRow().isPresent()) {
            return ReadResponse.HELD;
        }
        if (pausedAt.isPresent() && hasUnreleasedTerm() && !namesInstance(reader)) {
            return ReadResponse.PAUSED;
        }
        return row != null && timeline.remainingWait(row.lineage).isPositive()
                ? ReadResponse.INHERITED
                : ReadResponse.FREE;
    }

    /** Records that the reader is available, if the leader is about to step down. Every read and claim does this. */
    void confirmStandby(String reader, boolean eligible, Duration ttl) {
        candidacies.putIfAbsent(reader, Candidacy.STANDING);
        if (!eligible || !isStandby(reader)) {
            return;
        }
        activeRow().filter(current -> !isStandby(current.record.instance())).ifPresent(current -> {
            confirmations.remove(reader);
            confirmations.put(reader, new Confirmation(current.record.term(), clock.nanos(), ttl));
        });
    }

    void heartbeat(String instance, String candidacy) {
        boolean ignoreUnhealthy = bug == PlantedBug.UNHEALTHY_SUCCESSOR_ACCEPTED && candidacy.equals("unhealthy");
        candidacies.put(instance, ignoreUnhealthy ? Candidacy.STANDING : candidacy);
    }

    private boolean isStandby(String instance) {
        return candidacy(instance).equals(Candidacy.STANDING);
    }

    /** A standby's confirmation that it can succeed the leader of a term. The standby may have died since then. */
    private record Confirmation(Term term, long at, Duration ttl) {

        /**
         * Returns whether the confirmation is for this term and less than one TTL old. The age is an absolute value,
         * because the timestamp can be in the future after the clock steps back.
         */
        boolean isValidFor(Term currentTerm, long now) {
            return term.equals(currentTerm) && Math.abs(now - at) < ttl.toNanos();
        }
    }

    /**
     * Returns the standbys, most recently confirmed first. Crashed instances are included, because the real store also
     * lists them until their heartbeat goes stale.
     */
    Standbys standbys(String leader, Term term) {
        var confirmed = new ArrayList<String>();
        boolean inherited =
                row != null && timeline.isInherited(row.lineage) && bug != PlantedBug.HANDOVER_BEFORE_RENEWAL;
        confirmations.forEach((instance, confirmation) -> {
            if (!inherited && confirmation.isValidFor(term, clock.nanos()) && isStandby(instance)) {
                confirmed.addFirst(instance);
            }
        });
        return new Standbys(
                confirmed,
                candidacies.keySet().stream()
                        .filter(instance -> isStandby(instance) && !instance.equals(leader))
                        .toList(),
                Map.of(),
                Map.of(),
                GroupWork.UNKNOWN);
    }

    void release(Bid bid, Optional<Reservation> successor, long realTime) {
        releaseTimes.putIfAbsent(bid, realTime);
        if (row != null && row.isHeldBy(bid)) {
            holderChangedAt = realTime;
            commit(new Row(row.record, row.grant, row.expiresAt, true, successor, row.lineage), realTime);
        }
    }

    void releaseCrashed(List<String> instances, long realTime) {
        for (var instance : instances) {
            var heldBid = Optional.ofNullable(row)
                    .map(current -> current.record.bid())
                    .filter(bid -> bid.instance().equals(instance));
            if (bug != PlantedBug.ONLY_THE_LAST_BID_RELEASED) {
                releaseTimes.putIfAbsent(Bid.allOf(instance), realTime);
            }
            if (pausedAt.isEmpty()) {
                heldBid.ifPresent(bid -> release(bid, Optional.empty(), realTime));
            }
        }
    }

    /**
     * Returns the current leader, or empty if the term is released or expired. An expired term can still be renewed.
     */
    Optional<LeaderRecord> readBack() {
        return activeRow().map(Row::record);
    }

    VerifyResponse verify() {
        return row != null && !row.released && activeRow().isEmpty()
                ? new VerifyResponse.Expired(row.record)
                : new VerifyResponse.Observed(readBack());
    }

    long previousTermRenewedAt() {
        return previousTermRenewedAt;
    }

    boolean holds(Bid bid, Term term) {
        return row != null && row.isHeldBy(bid) && row.record.term().equals(term);
    }

    Term latestTerm() {
        return row == null ? Term.NONE : row.record.term();
    }

    /** Returns the real time at which the latest term was last claimed or renewed. */
    long grantedAt() {
        return requireNonNull(row).grant.realTime();
    }

    Optional<Long> termExpiredAt(String instance) {
        return Optional.ofNullable(termExpiryByInstance.get(instance));
    }

    String candidacy(String instance) {
        if (cordonedInstances.contains(instance)) {
            return "cordoned";
        }
        return candidacies.getOrDefault(instance, Candidacy.STANDING);
    }

    /** Returns the latest term as the status query reads it. The time of a release is not simulated. */
    Optional<TermRow> termRow(LongFunction<Instant> toInstant) {
        return Optional.ofNullable(row)
                .map(current -> new TermRow(
                        current.record.term().number(),
                        current.record.instance(),
                        current.record.hostname(),
                        current.record.since(),
                        toInstant.apply(current.grant.databaseTime()),
                        toInstant.apply(current.expiresAt),
                        Optional.of(current.grant.ttl()),
                        current.released ? Optional.of(toInstant.apply(clock.nanos())) : Optional.empty(),
                        Optional.empty(),
                        pausedAt.map(_ -> new LeadershipState.Pause(Instant.EPOCH, Optional.empty())),
                        timeline.remainingWait(current.lineage).isPositive()));
    }

    long holderChangedAt() {
        return holderChangedAt;
    }

    FakeTimeline timeline() {
        return timeline;
    }

    /** Simulates a failover to a replica that is missing all commits after {@code since}. */
    void discardCommitsAfter(long since, long realTime) {
        timeline.promote();
        while (!commits.isEmpty() && commits.getLast().at > since) {
            commits.removeLast();
        }
        releaseTimes.values().removeIf(at -> at > since);
        row = commits.isEmpty() ? null : commits.getLast().row;
        pausedAt = pausedAt.filter(at -> at <= since);
        holderChangedAt = realTime;
    }

    private TermResponse grant(LeaderRecord record, Duration ttl, Optional<Continuity> continuity, long realTime) {
        var retainedReservation = bug == PlantedBug.RESERVATION_IS_A_GRANT && row != null
                ? row.reservation
                : Optional.<Reservation>empty();
        var grant = new Grant(ttl, clock.nanos(), realTime);
        commit(
                new Row(
                        record,
                        grant,
                        clock.nanos() + ttl.toNanos(),
                        false,
                        retainedReservation,
                        timeline.stamp(continuity)),
                realTime);
        return new TermResponse.Granted(record);
    }

    private TermResponse reject() {
        return new TermResponse.Rejected(readBack(), remaining());
    }

    Duration remaining() {
        return activeRow().map(this::remaining).orElse(Duration.ZERO);
    }

    private Duration remaining(Row activeRow) {
        return Duration.ofNanos(activeRow.expiresAt - clock.nanos());
    }

    private Optional<Row> activeRow() {
        return Optional.ofNullable(row).filter(current -> !current.released && current.expiresAt - clock.nanos() > 0);
    }

    /**
     * Returns whether releasing {@code releasedBid} also releases {@code bid}. A release includes all earlier bids of
     * the same instance, and released bids are never granted again.
     */
    private static boolean covers(Bid releasedBid, Bid bid) {
        return releasedBid.instance().equals(bid.instance()) && releasedBid.number() >= bid.number();
    }

    private void commit(Row next, long realTime) {
        row = next;
        commits.add(new Commit(realTime, next));
    }

    @Override
    public String toString() {
        return row == null
                ? "empty"
                : row.record.bid() + " term=" + row.record.term() + (row.released ? " released" : "");
    }

    /** The most recent claim or renewal of a term. */
    private record Grant(Duration ttl, long databaseTime, long realTime) {}

    private record Row(
            LeaderRecord record,
            Grant grant,
            long expiresAt,
            boolean released,
            Optional<Reservation> reservation,
            FakeTimeline.Lineage lineage) {
        boolean isHeldBy(Bid bid) {
            return !released && record.bid().equals(bid);
        }
    }

    private record Commit(long at, Row row) {}
}
