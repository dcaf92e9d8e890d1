package io.incumbent.election.status;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.status.Wait.Code;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Determines why this instance sees no leader. {@link #waitingFor} is safe to call from any thread. */
public final class WaitDiagnosis implements TransitionListener {

    private static final String PROMOTION = "PostgreSQL has been promoted and may have lost the latest term, and Redis"
            + " cannot rule that out, so the election waits one TTL for the leader of that term to stop";

    private final DatabaseReadiness database;
    private final Function<Store, Optional<OutageLog.Status>> storeStatus;
    private final Eligibility eligibility;

    private final Supplier<Optional<Diagnosis>> lockBlocker;
    private volatile boolean joined;

    /** The rejection of the most recent bid, if it was rejected. */
    private volatile Optional<Rejection> lastRejection = Optional.empty();

    /** Whether the most recent read found that a claim may have to wait after a promotion. */
    private volatile boolean termInherited;

    /** Whether a leader has been observed since this instance last tried to verify a term. */
    private volatile boolean leaderSeenSinceVerification;

    /**
     * Why a store rejected a bid.
     *
     * @param expiresAt when the conflicting record expires unless it is renewed
     */
    private record Rejection(Code code, String detail, Deadline expiresAt) {}

    /** @param storeStatus returns the result of the last call to a store, or empty before the first call */
    public WaitDiagnosis(
            DatabaseReadiness database,
            Function<Store, Optional<OutageLog.Status>> storeStatus,
            Eligibility eligibility,
            Supplier<Optional<Diagnosis>> lockBlocker) {
        this.database = database;
        this.storeStatus = storeStatus;
        this.eligibility = eligibility;

        this.lockBlocker = lockBlocker;
    }

    @Override
    public void onJoined() {
        joined = true;
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        var role = step.role();
        lastRejection = rejectionAfter(event, role, now);
        if (event instanceof Event.TermRead(var _, var response)) {
            termInherited = response == ReadResponse.INHERITED;
        }
        if (before instanceof Role.Verifying) {
            leaderSeenSinceVerification = false;
        }
        if (role.verifiedRecord(now).isPresent() || role.knownLeader(now).isPresent()) {
            leaderSeenSinceVerification = true;
        }
    }

    private Optional<Rejection> rejectionAfter(Event event, Role role, long now) {
        // A granted lease normally clears the last rejection. However, a candidate that waits after a promotion of
        // PostgreSQL keeps renewing its lease, and these grants do not mean that the wait is over.
        boolean waitsAfterPromotion = role instanceof Role.Claiming claiming && claiming.waitsAfterPromotion();
        return switch (event) {
            case Event.LeaseResponded(var _, var _, LeaseResponse.Rejected rejected) ->
                Optional.of(leaseRejection(rejected, now));
            case Event.TermResponded(var _, var _, TermResponse.Rejected rejected)
            when rejected.holder().isPresent() ->
                Optional.of(termRejection(rejected, rejected.holder().get(), now));
            case Event.TermResponded(var _, var _, TermResponse.Inherited response) ->
                Optional.of(new Rejection(Code.PROMOTION, PROMOTION, Deadline.after(response.remaining(), now)))
                        .filter(rejection -> !rejection.expiresAt().hasPassed(now));
            case Event.LeaseResponded(var _, var _, LeaseResponse.Granted _) when waitsAfterPromotion -> lastRejection;
            case Event.LeaseResponded(var _, var _, LeaseResponse.Granted _),
                    Event.TermResponded(var _, var _, TermResponse.Granted _),
                    // A reservation means that the designated successor is about to take over.
                    Event.LeaseResponded(var _, var _, LeaseResponse.Reserved _) -> Optional.empty();
            case Event _ -> lastRejection;
        };
    }

    private static Rejection leaseRejection(LeaseResponse.Rejected rejected, long now) {
        var holder = LogText.sanitizeValue(rejected.holder().bid().toString());
        var expiresAt = Deadline.after(rejected.remaining(), now);
        return switch (rejected.holder().origin()) {
            case GROUP -> new Rejection(Code.LEASE, "the lease is held by " + holder, expiresAt);
            case OTHER_DATABASE ->
                new Rejection(
                        Code.OTHER_DATABASE,
                        "the lease is held by an instance that uses a different database: " + holder,
                        expiresAt);
            case FOREIGN ->
                new Rejection(
                        Code.IMPOSSIBLE_RECORD,
                        "waiting for a lease that was not written by Incumbent to expire: " + holder,
                        expiresAt);
        };
    }

    private static Rejection termRejection(TermResponse.Rejected rejected, LeaderRecord holder, long now) {
        var expiresAt = Deadline.after(rejected.remaining(), now);
        var bid = LogText.sanitizeValue(holder.bid().toString());
        var description = "term " + holder.term() + " held by " + bid;
        return rejected.remaining().compareTo(Timing.MAX_TTL) > 0
                ? new Rejection(
                        Code.IMPOSSIBLE_RECORD,
                        description
                                + " does not expire and has no valid TTL. If its holder is no longer running,"
                                + " release the term with: UPDATE leadership SET released_at ="
                                + " clock_timestamp() WHERE bid = '" + bid + "'",
                        expiresAt)
                : new Rejection(Code.TERM, description + " has not expired yet", expiresAt);
    }

    public Optional<Wait> waitingFor(Role role, long now) {
        if (!joined && !(role instanceof Role.Stopped)) {
            return database.isReady()
                    ? indefiniteWait(Code.REGISTRATION, "this instance is registering its ID in PostgreSQL")
                    : indefiniteWait(Code.DATABASE, database.status().publicMessage());
        }
        return switch (role) {
            case Role.Leader leader -> leader.trustedUntil().hasPassed(now) ? renewalWait() : Optional.empty();
            // These roles share one diagnosis, because an instance cycles through them while no leader can be elected.
            case Role.Standby _, Role.Candidate _, Role.SteppingDown _ ->
                role.knownLeader(now).isPresent() ? Optional.empty() : electionWait(role, now);
            case Role.Stopped _ -> Optional.empty();
        };
    }

    private Optional<Wait> renewalWait() {
        var detail = "the leadership validity period has expired; this instance resumes"
                + " as the leader once it has renewed both the lease and the term";
        return unavailableStoreWait().or(() -> indefiniteWait(Code.RENEWAL, detail));
    }

    /** Returns the first condition that applies. */
    private Optional<Wait> electionWait(Role role, long now) {
        return pauseWait()
                .or(() -> failedVerificationWait(role, now))
                .or(this::unavailableStoreWait)
                .or(this::ineligibilityWait)
                .or(() -> rejectedBidWait(now));
    }

    private Optional<Wait> ineligibilityWait() {
        return eligibility.current().forElection().flatMap(reason -> switch (reason) {
            case Ineligibility.Unhealthy _, Ineligibility.Detached _, Ineligibility.ProgramMissing _ ->
                indefiniteWait(Code.APPLICATION, reason.description());
            case Ineligibility.Adopting _ -> indefiniteWait(Code.ADOPTION, reason.description());
            case Ineligibility.ByOperator _ -> indefiniteWait(Code.OPERATOR, reason.description());
        });
    }

    private Optional<Wait> pauseWait() {
        // Maintenance mode lets the former leader claim again after a promotion. During a pause, only that instance can
        // have a PROMOTION rejection, and it is waiting because of the promotion, not because of the pause.
        if (hasCode(lastRejection, Code.PROMOTION)) {
            return Optional.empty();
        }
        var detail = "an operator has paused automatic failover, so there is no leader until it is resumed";
        return eligibility
                .current()
                .pause()
                .map(current -> current.reason().map(" (reason: %s)"::formatted).orElse(""))
                .flatMap(suffix -> indefiniteWait(Code.PAUSED, detail + suffix));
    }

    private Optional<Wait> failedVerificationWait(Role role, long now) {
        if (!(role instanceof Role.Standby standby) || standby.failedVerifications() <= 0) {
            return Optional.empty();
        }
        if (leaderSeenSinceVerification || eligibility.current().isUnhealthy()) {
            return Optional.empty();
        }
        var detail = "this instance could not verify the term that it was granted and will try again later"
                + " (consecutive failures: " + standby.failedVerifications() + ")";
        return Optional.of(
                new Wait(Code.CANDIDACY, detail, Optional.of(standby.bidAt().remaining(now))));
    }

    private Optional<Wait> unavailableStoreWait() {
        return outageWait(Store.REDIS, Code.REDIS_UNREACHABLE, "Redis is not responding or is rejecting writes")
                .or(this::lockWait)
                .or(() -> outageWait(
                        Store.POSTGRES,
                        Code.DATABASE_UNREACHABLE,
                        "PostgreSQL is not responding or is rejecting writes"))
                .or(() -> outageWait(
                        Store.READ_BACK,
                        Code.READ_BACK_UNREACHABLE,
                        "cannot open a new PostgreSQL connection to verify a term"));
    }

    /** Reports a blocking lock if calls to PostgreSQL fail, because timeouts caused by a lock look like an outage. */
    private Optional<Wait> lockWait() {
        boolean failing = Stream.of(Store.POSTGRES, Store.READ_BACK)
                .flatMap(store -> storeStatus.apply(store).stream())
                .anyMatch(status -> !status.reachable());
        return failing
                ? lockBlocker.get().flatMap(blocker -> indefiniteWait(Code.DATABASE_LOCKED, blocker.publicText()))
                : Optional.empty();
    }

    private Optional<Wait> outageWait(Store store, Code code, String description) {
        return storeStatus
                .apply(store)
                .filter(status -> !status.reachable())
                .flatMap(status ->
                        indefiniteWait(code, description + " (" + status.code().orElse("no response") + ")"));
    }

    private Optional<Wait> rejectedBidWait(long now) {
        var latest = lastRejection;
        if (termInherited && hasCode(latest, Code.LEASE)) {
            // The lease is held by another candidate, which is itself waiting because of the promotion.
            return indefiniteWait(Code.PROMOTION, PROMOTION);
        }
        return latest.map(rejection -> {
            var remaining = rejection.expiresAt().remaining(now);
            return new Wait(
                    rejection.code(), rejection.detail(), Optional.of(remaining).filter(Duration::isPositive));
        });
    }

    private static boolean hasCode(Optional<Rejection> rejection, Code code) {
        return rejection.isPresent() && rejection.get().code() == code;
    }

    private static Optional<Wait> indefiniteWait(Code code, String detail) {
        return Optional.of(new Wait(code, detail, Optional.empty()));
    }
}
