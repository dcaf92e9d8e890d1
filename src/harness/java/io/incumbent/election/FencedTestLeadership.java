package io.incumbent.election;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.fence.Fence;
import io.incumbent.election.fence.FenceMeters;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.wiring.FenceHold;
import io.incumbent.election.wiring.FenceHold.Point;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.LostCommitResponses;
import io.incumbent.platform.database.connection.PoolConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A {@link Leadership} test double that uses the real fence without running an election. The test sets the leadership
 * state directly, for example to simulate a stale leader or a loss of leadership at a specific point.
 */
public final class FencedTestLeadership implements Leadership, AutoCloseable {

    /** Long enough that a stalled machine does not cancel fenced work. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private final LeadershipStoreFixture store;
    private final LeadershipStoreFixture.Instance instance;
    private final ConnectionPool connections;
    private final Optional<OwnedPool> ownedPool;
    private final Fence fence;
    private volatile Optional<FenceHold> hold = Optional.empty();
    private volatile Optional<LeaderRecord> ridingLeader = Optional.empty();
    private volatile Optional<LeaderRecord> leaderRecord = Optional.empty();
    private volatile boolean handingOver;
    private long lastBid;

    private FencedTestLeadership(
            String url, String name, Duration timeout, ConnectionPool connections, Optional<OwnedPool> ownedPool) {
        this.store = LeadershipStoreFixture.at(url);
        this.instance = store.instance(name);
        this.connections = connections;
        this.ownedPool = ownedPool;
        this.fence = new Fence(
                connections, instance.identity.group(), timeout, new FenceMeters(new SimpleMeterRegistry(), () -> 0));
    }

    /** Creates an instance with a dedicated connection pool. */
    public static FencedTestLeadership at(String url, String name) {
        return at(url, name, DEFAULT_TIMEOUT);
    }

    /** Creates an instance with a dedicated connection pool and the given timeout for fenced transactions. */
    public static FencedTestLeadership at(String url, String name, Duration timeout) {
        var owned = OwnedPool.of(url);
        return new FencedTestLeadership(url, name, timeout, owned.connections(), Optional.of(owned));
    }

    /** Creates an instance that uses the caller's connection pool and does not close it. */
    public static FencedTestLeadership at(String url, String name, ConnectionPool connections) {
        return new FencedTestLeadership(url, name, DEFAULT_TIMEOUT, connections, Optional.empty());
    }

    /** Makes this instance report that it takes part in a planned change of leader. */
    public void beginHandover() {
        handingOver = true;
    }

    /** Claims the next term and becomes the leader. Any previous leader is displaced without being notified. */
    public Term acquireLeadership() {
        store.advanceTime("11 s"); // Expire the previous leader's term.
        var record = instance.claimOrFail(++lastBid);
        leaderRecord = Optional.of(record);
        return record.term();
    }

    /** Stops acting as the leader without releasing the term in the database. */
    public void revokeTrust() {
        leaderRecord = Optional.empty();
    }

    /** Deletes all election data, as if there had never been a leader. */
    public void clearStore() {
        store.clear();
    }

    /** Blocks fenced work at the given point until the returned hold is released. */
    public FenceHold holdAt(Point point) {
        var newHold = new FenceHold(point);
        hold = Optional.of(newHold);
        return newHold;
    }

    /**
     * Lets the next commit succeed, but closes the connection before the response arrives. Works only if this instance
     * has a dedicated pool.
     */
    public void loseNextCommitResponse() {
        ownedPool.orElseThrow().loseNextResponse().set(true);
    }

    @Override
    public Optional<Term> term() {
        return leaderRecord.map(LeaderRecord::term);
    }

    @Override
    public LeadershipState state() {
        var record = leaderRecord;
        return new LeadershipState(
                identity().group(),
                identity().instance(),
                record.isPresent() ? PublicRole.LEADER : PublicRole.FOLLOWER,
                record.map(LeaderRecord::term),
                record.isPresent() ? LeadershipStoreFixture.TTL : Duration.ZERO,
                record.or(() -> ridingLeader),
                1,
                Optional.empty(),
                new LeadershipState.Stores(Optional.empty(), Optional.empty()),
                Optional.empty(),
                false,
                true,
                Optional.empty(),
                LeadershipStoreFixture.TTL,
                ridingLeader.isPresent(),
                false);
    }

    /** Makes this standby report that the given leader is riding through a PostgreSQL outage. */
    public void observeRideThrough(FencedTestLeadership leader) {
        ridingLeader = leader.leaderRecord;
    }

    @Override
    public boolean isHandingOver() {
        return handingOver;
    }

    @Override
    public boolean reportReadyAsSuccessor() {
        throw new UnsupportedOperationException("this test double does not support handovers");
    }

    @Override
    public CompletionStage<Boolean> confirm(Term term) {
        throw new UnsupportedOperationException("this test double does not confirm terms");
    }

    @Override
    public <T> FencedResult<T> runFenced(FencedWork<T> work) {
        blockIfHeldAt(Point.BEFORE_FENCE);
        var record = leaderRecord;
        return record.isPresent()
                ? fence.run(record.get().bid(), record.get().term(), withHoldPoints(work))
                : new FencedResult.NotLeader<>();
    }

    private <T> FencedWork<T> withHoldPoints(FencedWork<T> work) {
        if (work instanceof FencedUpload<T>(var upload)) {
            return new FencedUpload<>(withHoldPoints(upload));
        }
        return (connection, term) -> {
            blockIfHeldAt(Point.AFTER_FENCE);
            T result = work.run(connection, term);
            blockIfHeldAt(Point.BEFORE_COMMIT);
            return result;
        };
    }

    private void blockIfHeldAt(Point point) {
        hold.ifPresent(activeHold -> activeHold.blockIfAt(point));
    }

    public InstanceIdentity identity() {
        return instance.identity;
    }

    public ConnectionPool connections() {
        return connections;
    }

    public void execute(String... statements) {
        store.execute(statements);
    }

    /** Runs a query and returns each row with its columns joined by spaces. */
    public List<String> rows(String query) {
        return store.rows(query);
    }

    @Override
    public void close() {
        ownedPool.ifPresent(owned -> owned.pool().close());
    }

    /**
     * A connection pool that this instance created and must close.
     *
     * @param loseNextResponse whether to drop the response to the next commit
     */
    private record OwnedPool(AgroalDataSource pool, ConnectionPool connections, AtomicBoolean loseNextResponse) {

        static OwnedPool of(String url) {
            var loseNextResponse = new AtomicBoolean();
            var pool = TestCoordinator.pool(url, DataSourceImplementation.AGROAL, 20);
            var faulty = LostCommitResponses.ofExplicitCommits(() -> loseNextResponse.getAndSet(false))
                    .wrap(pool);
            var connections =
                    new ConnectionPool(faulty, TestConfig.of(PoolConfig.class, Map.of()), new SimpleMeterRegistry());
            return new OwnedPool(pool, connections, loseNextResponse);
        }
    }
}
