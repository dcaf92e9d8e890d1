package io.incumbent.webhook.dispatch.queue;

import io.incumbent.election.FenceException;
import io.incumbent.election.FencedStatement;
import io.incumbent.election.FencedWork;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.dispatch.queue.ClaimStatement.Claimed;
import io.incumbent.webhook.dispatch.queue.ClaimStore.Extension;
import io.incumbent.webhook.dispatch.queue.ClaimStore.Settlement;
import io.incumbent.webhook.signal.SignalBody;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs the transactions that create, extend, and settle claims. If only the leader processes signals, claims and all
 * outcomes except completion are fenced writes. If all instances process signals, the writes are not fenced and rely on
 * row locks.
 */
@Singleton
class ClaimTransactions {

    private static final String FILE = "webhook/claimed_signals.sql";
    private static final SqlStatement SELECT_HELD_CLAIMS = SqlStatement.load(FILE, "select_held_claims");
    private static final SqlStatement SELECT_BODIES = SqlStatement.load(FILE, "select_bodies");
    private static final SqlStatement SELECT_BODY_PART = SqlStatement.load(FILE, "select_body_part");
    private static final SqlStatement LIMIT_LOCK_WAIT = SqlStatement.load(FILE, "limit_lock_wait");
    private static final SqlStatement EXTEND = SqlStatement.load(FILE, "extend");
    private static final SqlStatement EXTEND_UNLOCKED = SqlStatement.load(FILE, "extend_unlocked");

    /**
     * The maximum number of attempts for a claim that deadlocks or conflicts with another claim on an ordering key. One
     * of the two claims always succeeds, so a retry is unlikely to hit the same conflict.
     */
    private static final int MAX_CLAIM_ATTEMPTS = 3;

    private final Leadership leadership;
    private final ConnectionPool connections;
    private final InstanceIdentity identity;
    private final DispatchConfig config;
    private final ClaimStatement claimStatement;
    private final LowWaterMarks marks;
    private final ClaimMeters meters;

    /** A cache of the paused sources. If it is outdated, the claim statement returns the current ones instead. */
    private volatile PausedSources lastSeenPauses = PausedSources.NONE;

    ClaimTransactions(
            Leadership leadership,
            ConnectionPool connections,
            InstanceIdentity identity,
            DispatchConfig config,
            LowWaterMarks marks,
            ClaimMeters meters) {
        this.leadership = leadership;
        this.connections = connections;
        this.identity = identity;
        this.config = config;
        this.claimStatement = new ClaimStatement(config);
        this.marks = marks;
        this.meters = meters;
    }

    /**
     * Claims one batch of signals from the sources that are not paused.
     *
     * @return the batch, or empty if the claim must be fenced and this instance is not the leader
     */
    Optional<Claimed> claim(String owner, ClaimRequest request, ClaimLeases leases, SizeLimit limit)
            throws SQLException {
        var paused = lastSeenPauses;
        while (true) {
            var sources = paused.removeFrom(request.sources());
            var completions = request.completions();
            if (!completions.areRecorded() && marks.markFor(sources).isPresent()) {
                // The claim skips signals that were due before the low-water mark, and a completion can unblock such a
                // signal. Record the completions in an earlier transaction, which lowers the mark for this claim.
                settle(completions.unrecorded());
                completions.markRecorded();
            }
            var statement = claimStatement.build(
                    identity.group(),
                    owner,
                    request.withSources(sources),
                    paused,
                    marks.markFor(sources),
                    leases,
                    limit);
            var result = completeAndClaim(completions, statement).map(Claimed::merge);
            var changedPauses = result.flatMap(Claimed::changedPauses);
            if (changedPauses.isEmpty()) {
                result.ifPresent(batch -> {
                    meters.recordClaimed(batch);
                    marks.recordClaim(sources, batch.signals().size());
                });
                return result;
            }
            // Nothing was claimed, because the pauses have changed. Repeat the claim with the current ones.
            paused = changedPauses.get();
            lastSeenPauses = paused;
        }
    }

    /** Returns the bodies of the signals that still exist, by ID. */
    Map<UUID, SignalBody> readBodies(Collection<ClaimHandle> claims) throws SQLException {
        var query = SELECT_BODIES.with("signals", ClaimHandles.of(claims).signals());
        var rows = connections.withConnection(connection -> BodyTransfer.download(
                connection,
                connections.statementTimeout(),
                query,
                row -> Map.entry(row.getObject("id", UUID.class), row.getBytes("body"))));
        return rows.stream().collect(Collectors.toMap(Map.Entry::getKey, row -> new SignalBody(row.getValue())));
    }

    /** Returns up to {@code length} bytes of a body, or empty if the signal has been deleted. */
    Optional<byte[]> readBodyPart(UUID signal, int offset, int length) throws SQLException {
        var query =
                SELECT_BODY_PART.with("signal", signal).with("offset", offset).with("length", length);
        var rows = connections.withConnection(connection ->
                BodyTransfer.download(connection, connections.statementTimeout(), query, row -> row.getBytes("part")));
        return rows.stream().findFirst();
    }

    /** Records the completions and then runs the claim, in one transaction. */
    private Optional<List<Claimed>> completeAndClaim(Completions completions, FencedStatement<Claimed> claim)
            throws SQLException {
        if (completions.areRecorded()) {
            return runRetryingConflicts(claim);
        }
        var outcomes = completions.unrecorded();
        var settled = new HashSet<ClaimHandle>();
        var complete = OutcomeStatement.complete(identity.group(), outcomes, settled::add, marks::lowerTo);
        try {
            var result = runRetryingConflicts(claim.after(LIMIT_LOCK_WAIT.then(complete)));
            if (result.isPresent()) {
                completions.markRecorded();
                meters.recordSettled(outcomes, settled);
            }
            return result;
        } catch (SQLException e) {
            if (!SqlStates.isLockTimeout(e)) {
                throw e;
            }
            // The row of a completed signal is locked. Claim without the completions, which the caller records later.
            return runRetryingConflicts(claim);
        }
    }

    private Optional<List<Claimed>> runRetryingConflicts(FencedStatement<Claimed> statement) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                return switch (config.workers()) {
                    case ALL ->
                        Optional.of(
                                connections.withConnection(connection -> statement.run(connection, Optional.empty())));
                    case LEADER -> runFenced(statement);
                };
            } catch (SQLException e) {
                if (attempt == MAX_CLAIM_ATTEMPTS || !SqlStates.isConflict(e)) {
                    throw e;
                }
            }
        }
    }

    /** Runs the work as a fenced write. Returns empty if this instance is not the leader. */
    private <T> Optional<T> runFenced(FencedWork<T> work) throws SQLException {
        try {
            return leadership.runFenced(work).committed();
        } catch (FenceException e) {
            // Callers use the database error to decide whether to retry. A retry is safe even if it is unknown whether
            // the transaction committed.
            throw e.getCause() instanceof SQLException cause ? cause : new SQLException(e);
        }
    }

    /** See {@link ClaimStore#settle}. */
    Settlement settle(Map<ClaimHandle, Outcome> outcomes) throws SQLException {
        var completed = new HashMap<ClaimHandle, Outcome>();
        var others = new HashMap<ClaimHandle, Outcome>();
        outcomes.forEach(
                (claim, outcome) -> (outcome instanceof Outcome.Completed ? completed : others).put(claim, outcome));

        var dueTimes = new ArrayList<Instant>();
        var settled = new HashSet<>(settleCompleted(completed, dueTimes::add));
        var settledOthers = settleOthers(others, dueTimes::add);
        settledOthers.ifPresent(settled::addAll);

        dueTimes.stream().min(Instant::compareTo).ifPresent(marks::lowerTo);
        meters.recordSettled(outcomes, settled);
        return new Settlement(settled, /* notLeader= */ settledOthers.isEmpty());
    }

    private Set<ClaimHandle> settleCompleted(Map<ClaimHandle, Outcome> outcomes, Consumer<Instant> onDue)
            throws SQLException {
        if (outcomes.isEmpty()) {
            return Set.of();
        }
        return connections.withConnection(connection -> {
            var settled = new HashSet<ClaimHandle>();
            OutcomeStatement.complete(identity.group(), outcomes, settled::add, onDue)
                    .run(connection);
            return Set.copyOf(settled);
        });
    }

    /** Returns the claims that were still held, or empty if they must be fenced and this instance is not the leader. */
    private Optional<Set<ClaimHandle>> settleOthers(Map<ClaimHandle, Outcome> outcomes, Consumer<Instant> onDue)
            throws SQLException {
        if (outcomes.isEmpty()) {
            return Optional.of(Set.of());
        }
        return runTransaction(
                (connection, term) -> OutcomeStatement.settle(connection, identity, term, outcomes, onDue));
    }

    /** Returns the waiting signals that have reached the maximum age of their source and hold up an ordering key. */
    List<ExpiryStatement.Expired> findExpired(Map<String, MaxAge> maxAges) throws SQLException {
        return connections.withConnection(connection -> ExpiryStatement.find(connection, identity, maxAges));
    }

    /** Dead-letters signals that {@link #findExpired} has returned, and returns how many of them were still waiting. */
    int deadLetter(List<ExpiryStatement.Expired> signals) throws SQLException {
        var dueTimes = new ArrayList<Instant>();
        var outcomes = runTransaction((connection, term) ->
                        ExpiryStatement.deadLetter(connection, identity, term, signals, dueTimes::add))
                .orElse(Map.of());
        dueTimes.stream().min(Instant::compareTo).ifPresent(marks::lowerTo);
        meters.recordSettled(outcomes, outcomes.keySet());
        return outcomes.size();
    }

    /** The statements of a transaction. The term is empty if the transaction is not fenced. */
    private interface Transaction<T> {
        T run(Connection connection, Optional<Term> term) throws SQLException;
    }

    /** Commits a transaction. Returns empty if it must be fenced and this instance is not the leader. */
    private <T> Optional<T> runTransaction(Transaction<T> transaction) throws SQLException {
        return switch (config.workers()) {
            case ALL ->
                Optional.of(connections.withConnection(connection -> {
                    connection.setAutoCommit(false);
                    var result = transaction.run(connection, Optional.empty());
                    connection.commit();
                    return result;
                }));
            case LEADER -> runFenced((connection, term) -> transaction.run(connection, Optional.of(term)));
        };
    }

    /** Extends one claim, waiting for its row lock if necessary. Returns whether the claim is still held. */
    boolean extend(ClaimHandle claim, Duration claimDuration) throws SQLException {
        var handles = ClaimHandles.of(Set.of(claim));
        var extended = connections.withConnection(connection -> handles.query(
                connection, handles.bindTo(EXTEND, identity.group()).with("lease_ms", claimDuration)));
        return !extended.isEmpty();
    }

    /** Extends the claims whose rows are not locked, and determines which of the others have been lost. */
    Extension extendUnlocked(Collection<ClaimHandle> claims, ClaimLeases leases) throws SQLException {
        if (claims.isEmpty()) {
            return new Extension(Set.of(), Set.of());
        }
        return connections.withConnection(connection -> {
            var handles = ClaimHandles.of(claims);
            var extended =
                    handles.query(connection, leases.bindLeasesTo(handles.bindTo(EXTEND_UNLOCKED, identity.group())));
            var skipped = handles.filter(handle -> !extended.contains(handle));
            var lost = new HashSet<>(skipped.list());
            lost.removeAll(skipped.query(connection, skipped.bindTo(SELECT_HELD_CLAIMS, identity.group())));
            return new Extension(extended, lost);
        });
    }
}
