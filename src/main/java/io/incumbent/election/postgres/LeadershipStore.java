package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.SyncMeters;
import io.incumbent.election.store.SyncMeters.Operation;
import io.incumbent.election.store.TermStore;
import io.incumbent.election.store.TermStore.GapCause;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.election.work.WorkMachine.Progress;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The leadership store, which keeps terms and instances in PostgreSQL. A rejected request returns normally. See
 * {@link ElectionConnections} for errors and timeouts.
 */
@Singleton
public final class LeadershipStore implements TermStore {

    private static final Log LOG = Log.of(LeadershipStore.class);

    /** A claim's timeout on the server, in percent of the call timeout. It must end before the client retries. */
    private static final int CLAIM_TIMEOUT_PERCENT = 80;

    private final ElectionConnections connections;
    private final ConnectionPool trafficPool;
    private final ReadBackConnection readBackConnection;
    private final SyncMeters syncMeters;
    private final Eligibility eligibility;
    private final Duration callTimeout;
    private final LeadershipTable leadershipTable;
    private final InstanceTable instanceTable;
    private final FailureTable failureTable;
    private final GapTable gapTable;
    private final PollQuery pollQuery;
    private volatile String databaseId = "";
    private volatile long savedTasksVersion;
    private volatile long crashesSavedAtVersion = -1;
    private volatile Optional<Progress> savedProgress = Optional.empty();

    public LeadershipStore(
            ElectionConnections connections,
            ConnectionPool trafficPool,
            InstanceIdentity identity,
            Timing timing,
            LeaseStoreType leaseStore,
            InstanceHeartbeatConfig config,
            Ticker ticker,
            Advertisement advertisement,
            SyncMeters syncMeters) {
        this.connections = connections;
        this.trafficPool = trafficPool;
        this.syncMeters = syncMeters;
        this.eligibility = advertisement.eligibility();
        this.callTimeout = timing.callTimeout();
        this.instanceTable =
                new InstanceTable(identity, timing, config.staleAfter(), connections::maxConnections, advertisement);
        var claimTimeout = callTimeout.multipliedBy(CLAIM_TIMEOUT_PERCENT).dividedBy(100);
        this.leadershipTable =
                new LeadershipTable(identity, instanceTable, eligibility.work(), timing, leaseStore, claimTimeout);
        this.failureTable = new FailureTable(identity, eligibility.backoff());
        this.gapTable = new GapTable(identity);
        this.pollQuery = new PollQuery(
                identity,
                advertisement.workKind(),
                timing.ridesThroughDatabaseOutage(),
                () -> eligibility.current().storeError());
        this.readBackConnection = new ReadBackConnection(connections.fresh(), ticker);
    }

    @Override
    public void prepareReadBack(Bid bid) {
        connections.call(() -> {
            readBackConnection.open(bid, leadershipTable::readBack);
            return true;
        });
    }

    @Override
    public boolean prepareClaim() {
        // Return the pooled connection, which a bid may need, before opening the read-back connection.
        return connections.run(leadershipTable::writeHeartbeatAndWarmUp)
                && connections.call(() -> readBackConnection.openInAdvance(this::reachesPrimary));
    }

    private boolean reachesPrimary(Connection connection) throws SQLException {
        return !(leadershipTable.readBack(connection) instanceof VerifyResponse.Failed);
    }

    @Override
    public void checkAccess() {
        connections.run(leadershipTable::testClaim);
        try {
            readBackConnection.test(callTimeout, leadershipTable::readBack);
        } catch (SQLException e) {
            // Bypass connections.call(), which would evict pooled connections while no new one can be opened.
            throw new ElectionConnections.LeadershipStoreException(e);
        }
    }

    @Override
    public void logInEarly() {
        connections.call(() -> {
            readBackConnection.openIfAbsent(leadershipTable::readBack);
            return true;
        });
    }

    @Override
    public boolean isRowLocked() {
        return connections.run(leadershipTable::isRowLocked);
    }

    @Override
    public void discardPreparedClaim() {
        readBackConnection.closeUnassigned();
    }

    @Override
    public TermResponse claim(Bid bid, Term highestTerm, Continuity continuity) {
        return connections.run(Operation.CLAIM, connection -> {
            try {
                return leadershipTable.claim(connection, bid, highestTerm, continuity);
            } catch (SQLException e) {
                if (SqlStates.isTimeout(e)) {
                    syncMeters.recordClaimLockTimeout();
                }
                throw e;
            }
        });
    }

    @Override
    public TermResponse renew(Bid bid, Term term, Optional<Duration> sinceExtension, Continuity continuity) {
        return connections.run(
                Operation.RENEWAL,
                connection -> leadershipTable.renew(connection, bid, term, sinceExtension, continuity));
    }

    @Override
    public ReadResponse read() {
        return connections.run(leadershipTable::read);
    }

    @Override
    public void release(Bid bid, EndReason reason, Optional<String> successor) {
        readBackConnection.close(bid);
        connections.updateWithRetry(
                Operation.RELEASE, connection -> leadershipTable.release(connection, bid, reason, successor));
    }

    @Override
    public Standbys announceStepDown(Term term) {
        return connections.run(connection -> instanceTable.announceStepDown(connection, term));
    }

    @Override
    public VerifyResponse readBack() {
        return readBackOn(connections.fresh());
    }

    @Override
    public VerifyResponse verify(Bid bid) {
        return readBackOn(() -> readBackConnection.take(bid));
    }

    private VerifyResponse readBackOn(FreshConnections source) {
        return connections.call(Operation.READ_BACK, () -> {
            try (var connection = source.open()) {
                return leadershipTable.readBack(connection);
            }
        });
    }

    @Override
    public boolean registerInstance() {
        var registeredDatabase = connections.run(instanceTable::register);
        registeredDatabase.ifPresent(id -> databaseId = id);
        return registeredDatabase.isPresent();
    }

    /** Returns the ID of the database, which is known once this instance has registered. */
    public String databaseId() {
        return databaseId;
    }

    @Override
    public int recordGapCause(GapCause cause) {
        return connections.runWithRetry(connection -> gapTable.recordCause(connection, cause));
    }

    /**
     * Releases the term of crashed instances, and expires their signal claims in the background. If the background
     * update fails, the claims time out normally.
     */
    @Override
    public void releaseCrashed(List<String> instances) {
        connections.updateWithRetry(
                Operation.RELEASE, connection -> instanceTable.releaseCrashed(connection, instances));
        Thread.startVirtualThread(() -> {
            try {
                trafficPool.withConnection(connection -> instanceTable.expireSignalClaims(connection, instances));
            } catch (SQLException | RuntimeException e) {
                LOG.debug("failed to release the signals claimed by crashed instances", e);
            }
        });
    }

    @Override
    public Poll poll(Set<Long> rejectedCommands, Optional<String> nominee) {
        return connections.runWithRetry(connection -> pollQuery.poll(connection, rejectedCommands, nominee));
    }

    @Override
    public void rejectCommand(long commandId, String reason) {
        connections.runWithRetry(connection -> pollQuery.rejectCommand(connection, commandId, reason));
    }

    /** The heartbeat is written even if the state of the work cannot be saved. */
    @Override
    public void writeHeartbeat() {
        connections.updateWithRetry(Operation.HEARTBEAT, connection -> {
            try {
                saveWorkState(connection);
            } finally {
                leadershipTable.writeHeartbeatAndWarmUp(connection);
            }
        });
    }

    private void saveWorkState(Connection connection) throws SQLException {

        // The progress is stored with the failures that precede it. Read it first, so that all of them are saved.
        var progress = eligibility.work().current().progress();
        failureTable.save(connection);
        saveCrashes(connection);
        if (progress.isPresent() && !progress.equals(savedProgress)) {
            failureTable.saveProgress(connection, progress.get());
            savedProgress = progress;
        }
        var tasks = eligibility.work().tasks().snapshot();
        if (tasks.version() != savedTasksVersion) {
            failureTable.saveTasks(connection, tasks);
            savedTasksVersion = tasks.version();
        }
    }

    /**
     * Records crashes of instances with work. A crash is known once the next leader has been elected and the crashed
     * instance has been restarted. The instance to which the later of these events happens sees its own eligibility
     * version change, so the search is skipped while that version is unchanged.
     */
    private void saveCrashes(Connection connection) throws SQLException {
        long version = eligibility.version();
        boolean hasWork = eligibility.work().state().isPresent();
        if (version != crashesSavedAtVersion && hasWork) {
            failureTable.saveCrashes(connection);
            crashesSavedAtVersion = version;
        }
    }

    ElectionConnections connections() {
        return connections;
    }
}
