package io.incumbent.election.fence;

import io.incumbent.election.Bid;
import io.incumbent.election.FenceException;
import io.incumbent.election.FencedResult;
import io.incumbent.election.FencedStatement;
import io.incumbent.election.FencedUpload;
import io.incumbent.election.FencedWork;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs transactions that commit only while their term is still current.
 *
 * <p>The fence is a transaction-level advisory lock, which fenced work takes in shared mode and a claim takes in
 * exclusive mode. PostgreSQL queues the lock fairly, so a claim waits for work in progress but not for work that starts
 * later. No row is locked, so renewals are not delayed. Row locks were benchmarked as an alternative
 * ({@code make bench NAME=fence}) and can block a renewal or a claim for seconds.
 *
 * <p>The term and its holder are read by a separate statement after the lock is taken, because a statement does not see
 * changes that were committed while it waited for a lock. The lock and the check are sent in the same round trip that
 * begins the transaction, except for a {@link FencedUpload}.
 *
 * <p>On a PostgreSQL replica, no claim waits for the lock and the term can be outdated. The lock and the term check
 * therefore each fail on a replica, because a connection pooler may choose a different server for every statement.
 */
@Singleton
public class Fence {

    private static final String FILE = "election/fence.sql";
    private static final SqlStatement LOCK = SqlStatement.load(FILE, "lock");
    private static final SqlStatement CHECK_TERM = SqlStatement.load(FILE, "check_term");
    private static final SqlStatement ASSERT_TERM = SqlStatement.load(FILE, "assert_term");

    private final ConnectionPool connections;
    private final String group;
    private final TransactionLimits limits;
    private final FenceMeters meters;
    /** Each running transaction holds one permit, and {@link #drain} waits by acquiring all of them. */
    private final Semaphore inProgress = new Semaphore(Integer.MAX_VALUE);

    /** @throws ConfigurationException if the pool's statement timeout would abort a fenced transaction too early */
    @Inject
    public Fence(
            ConnectionPool connections,
            InstanceIdentity identity,
            FenceConfig config,
            PoolConfig pool,
            FenceMeters meters) {
        this(connections, identity.group(), config.limit(), meters);
        ConfigRules.requireNotAbove(
                "incumbent.fence.limit", config.limit(), "incumbent.pool.statement-timeout", pool.statementTimeout());
    }

    public Fence(ConnectionPool connections, String group, Duration limit, FenceMeters meters) {
        this.connections = connections;
        this.meters = meters;
        this.group = group;
        this.limits = new TransactionLimits(limit);
    }

    /**
     * Runs {@code work} as {@link #run(Bid, Term, FencedWork)} does, provided that this instance is the leader.
     *
     * @param leader supplies the current leader record. It is called after the work is registered as in progress, so a
     *     step-down either prevents the work from starting or waits for it in {@link #drain}.
     */
    public <T> FencedResult<T> run(Supplier<Optional<LeaderRecord>> leader, FencedWork<T> work) {
        return meters.measure(() -> {
            inProgress.acquireUninterruptibly();
            try {
                var record = leader.get();
                return record.isPresent()
                        ? run(record.get().bid(), record.get().term(), work)
                        : new FencedResult.NotLeader<>();
            } finally {
                inProgress.release();
            }
        });
    }

    /** Invokes {@code callback} once all work in progress has finished or the timeout has elapsed. */
    public void drain(Duration timeout, Runnable callback) {
        Thread.ofVirtual().name("fence-drain").start(() -> {
            try {
                if (inProgress.tryAcquire(Integer.MAX_VALUE, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                    inProgress.release(Integer.MAX_VALUE);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            callback.run();
        });
    }

    /**
     * Runs {@code work} under the given term. If it throws, the transaction is rolled back and the exception is
     * rethrown. An {@link SQLException} is wrapped in a {@link FenceException}.
     *
     * @throws PoolExhaustedException if no connection became available in time, in which case the work was not started
     * @throws FenceException if the database failed. The subclass {@link FenceException.OutcomeUnknown} means that the
     *     transaction may have committed.
     */
    public <T> FencedResult<T> run(Bid bid, Term term, FencedWork<T> work) {
        try {
            // Anything that is not committed here is rolled back when the connection returns to the pool.
            return connections.withConnection(connection -> switch (work) {
                case FencedStatement<?> statement -> runInOneRoundTrip(connection, bid, term, statement);
                case FencedUpload<T> upload -> runUpload(connection, bid, term, upload);
                default -> runInTransaction(connection, bid, term, work);
            });
        } catch (SQLException e) {
            throw new FenceException("fenced transaction failed term=" + term + " sqlState=" + e.getSQLState(), e);
        }
    }

    private <T> FencedResult<T> runInTransaction(Connection connection, Bid bid, Term term, FencedWork<T> work)
            throws SQLException {
        connection.setAutoCommit(false);
        if (!lockAndCheckTerm(connection, bid, term)) {
            return new FencedResult.LostLeadership<>(term);
        }
        T value = work.run(connection, term);
        commit(connection, term);
        return new FencedResult.Committed<>(value, term);
    }

    /** Takes the lock only after the work, so that a slow upload cannot delay the next term. */
    private <T> FencedResult<T> runUpload(Connection connection, Bid bid, Term term, FencedUpload<T> work)
            throws SQLException {
        BodyTransfer.beginUpload(connection, limits.limit());
        T value = work.run(connection, term);
        if (!lockAndCheckTerm(connection, bid, term)) {
            return new FencedResult.LostLeadership<>(term);
        }
        commit(connection, term);
        return new FencedResult.Committed<>(value, term);
    }

    private boolean lockAndCheckTerm(Connection connection, Bid bid, Term term) throws SQLException {
        return lock(connection)
                .then(withTerm(CHECK_TERM, bid, term))
                .queryFirst(connection, _ -> true)
                .isPresent();
    }

    private SqlStatement lock(Connection connection) throws SQLException {
        return limits.statement(connection).then(LOCK.with("group_name", group));
    }

    private SqlStatement withTerm(SqlStatement statement, Bid bid, Term term) {
        return statement.with("group_name", group).with("bid", bid.toString()).with("term", term.number());
    }

    @SuppressWarnings("unchecked") // The result of a FencedStatement is its list of rows.
    private <T> FencedResult<T> runInOneRoundTrip(Connection connection, Bid bid, Term term, FencedStatement<?> work)
            throws SQLException {
        connection.setAutoCommit(false);
        try {
            var rows = lock(connection)
                    .then(withTerm(ASSERT_TERM, bid, term))
                    .then(work.statement().apply(Optional.of(term)))
                    .thenCommit()
                    .query(connection, work.rowMapper().apply(Optional.of(term)));
            return new FencedResult.Committed<>((T) rows, term);
        } catch (SQLException e) {
            throwIfOutcomeUnknown(term, e);
            connection.rollback();
            // ASSERT_TERM rejects a stale term by raising a data error, but the caller's statement can raise one too.
            // Check the term again to tell them apart.
            if (SqlStates.isDataError(e) && !lockAndCheckTerm(connection, bid, term)) {
                return new FencedResult.LostLeadership<>(term);
            }
            throw e;
        }
    }

    private static void commit(Connection connection, Term term) throws SQLException {
        try {
            connection.commit();
        } catch (SQLException e) {
            throwIfOutcomeUnknown(term, e);
            throw e;
        }
    }

    private static void throwIfOutcomeUnknown(Term term, SQLException e) {
        if (SqlStates.isCommitOutcomeUnknown(e)) {
            throw new FenceException.OutcomeUnknown(
                    "commit of a fenced transaction got no response, so its outcome is unknown term=" + term
                            + " sqlState=" + e.getSQLState(),
                    e);
        }
    }
}
