package io.incumbent.election.wiring;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ConnectionValidator;
import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import io.agroal.api.security.NamePrincipal;
import io.incumbent.election.AdvertisedAddress;
import io.incumbent.election.EndReason;
import io.incumbent.election.FencedResult;
import io.incumbent.election.FencedWork;
import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.Term;
import io.incumbent.election.WorkKind;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.fence.Fence;
import io.incumbent.election.fence.FenceConfig;
import io.incumbent.election.fence.FenceMeters;
import io.incumbent.election.handover.CommandHandler;
import io.incumbent.election.handover.GroupPoller;
import io.incumbent.election.handover.Handover;
import io.incumbent.election.history.PostgresLeadershipQueries;
import io.incumbent.election.loop.Inbox;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.monitoring.LeadershipLogConfig;
import io.incumbent.election.postgres.ElectionConnections;
import io.incumbent.election.postgres.InstanceHeartbeatConfig;
import io.incumbent.election.postgres.LeadershipStore;
import io.incumbent.election.postgres.LockWatch;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.redis.client.RedisClients;
import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.redis.client.RedisErrorMessage;
import io.incumbent.election.store.SyncMeters;
import io.incumbent.election.store.Threads;
import io.incumbent.election.wiring.ElectionFactory.ElectionComponents;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ChannelListener;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.incumbent.platform.database.driver.DatabaseErrorMessages;
import io.incumbent.platform.database.query.QueryConfig;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.schema.DatabaseStatus;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.platform.database.schema.SchemaConfig;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Redis;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A coordinator in an {@link ElectionTestBed}, with dedicated connections to the stores. */
public final class TestCoordinator implements AutoCloseable {

    public static final DatabaseStatus READY =
            new DatabaseStatus(DatabaseState.READY, Optional.empty(), "ready", Instant.EPOCH, 1, Optional.empty());

    private final InstanceIdentity identity;
    private final AgroalDataSource electionPool;
    private final AgroalDataSource readBackDataSource;
    private final AgroalDataSource trafficPool;
    private final Redis redis;
    private final Inbox inbox = new Inbox();
    private final ConnectionPool connections;
    private final ElectionComponents election;
    private final Coordinator coordinator;
    private final Transitions transitions = new Transitions();
    final SplitBrainLog splitBrains;

    TestCoordinator(
            String databaseUrl,
            RedisServer redisServer,
            Vertx vertx,
            MeterRegistry meters,
            Map<String, String> settings) {
        this(databaseUrl, redisServer, vertx, meters, RandomGenerator.getDefault(), settings);
    }

    /** Creates and starts a coordinator that generates its instance IDs with {@code random}. */
    TestCoordinator(
            String databaseUrl,
            RedisServer redisServer,
            Vertx vertx,
            MeterRegistry meters,
            RandomGenerator random,
            Map<String, String> settings) {
        var config = TestConfig.of(ElectionConfig.class, settings);
        var instance = TestConfig.of(InstanceConfig.class, settings);
        var heartbeatConfig = TestConfig.of(InstanceHeartbeatConfig.class, settings);
        var poolConfig = TestConfig.of(PoolConfig.class, settings);
        var beans = new CoordinatorBeans(config);
        var timing = ElectionSettings.timing(config);
        Ticker ticker = System::nanoTime;
        identity = beans.identity(instance, RunMode.SERVE, "1.2.3", random);
        electionPool = pool(databaseUrl, DataSourceImplementation.AGROAL, 3);
        readBackDataSource = pool(databaseUrl, DataSourceImplementation.AGROAL_POOLLESS, 3);
        trafficPool = pool(databaseUrl, DataSourceImplementation.AGROAL, 40);
        redis = RedisClients.create(vertx, redisServer.url());
        connections = new ConnectionPool(trafficPool, poolConfig, meters);

        var advertisement =
                beans.advertisement(instance, WorkKind.NONE, new AdvertisedAddress(Optional.empty()), ticker, inbox);
        var syncMeters = new SyncMeters(meters, ticker, config.leaseStore());
        var electionConnections = new ElectionConnections(
                electionPool, readBackDataSource, new SearchPath(Optional.empty()), connections, timing, syncMeters);
        var store = new LeadershipStore(
                electionConnections,
                connections,
                identity,
                timing,
                config.leaseStore(),
                heartbeatConfig,
                ticker,
                advertisement,
                syncMeters);
        var fence = new Fence(
                connections,
                identity,
                TestConfig.of(FenceConfig.class, settings),
                poolConfig,
                new FenceMeters(meters, ticker));
        var loops = new Loops(ticker, meters);
        // The watch is not started, because tests hold locks on purpose. Process tests cover it.
        var locks = new LockWatch(
                electionConnections,
                () -> READY,
                identity,
                timing,
                TestConfig.of(FenceConfig.class, settings)::limit,
                TestConfig.of(SchemaConfig.class, settings),
                () -> {
                    throw new IllegalStateException("the watch is not started");
                },
                ticker,
                loops);
        var storeBeans = new StoreBeans(config, identity, timing, ticker);
        var stores = storeBeans.stores(
                storeBeans.calls(
                        DatabaseErrorMessages.of(TestConfig.of(DatabaseConfig.class, settings)),
                        new RedisErrorMessage(TestConfig.of(RedisConfig.class, settings))),
                storeBeans.redis(() -> () -> redis),
                storeBeans.redisReplicas(TestConfig.of(RedisConfig.class, settings)),
                store,
                new ChannelListener(FreshConnections.withSettingsOf(readBackDataSource), loops),
                () -> READY,
                fence,
                locks,
                new PostgresLeadershipQueries(
                        new QueryRunner(connections, identity, TestConfig.of(QueryConfig.class, settings), 40)),
                syncMeters);

        election = ElectionFactory.create(
                beans.settings(
                        identity,
                        timing,
                        TestConfig.of(ApplicationConfig.class, settings),
                        heartbeatConfig,
                        TestConfig.of(LeadershipLogConfig.class, settings)),
                new Environment(
                        new Environment.Clocks(ticker, InstantSource.system()),
                        Threads.VIRTUAL,
                        beans.random(),
                        inbox,
                        advertisement,
                        stores,
                        beans.host(
                                instance,
                                TestConfig.of(ApplicationConfig.class, settings),
                                Optional.empty(),
                                vertx.getDelegate()),
                        meters,
                        transitions));
        splitBrains = election.splitBrains();
        coordinator = new Coordinator(election, identity, ticker, fence, inbox, loops);
        coordinator.start();
    }

    /** Returns the steps of this instance's election, so that a test can wait for one. */
    Transitions transitions() {
        return transitions;
    }

    String name() {
        return identity.instance();
    }

    boolean isRegistered() {
        return coordinator.isRegistered();
    }

    public Optional<Term> term() {
        return coordinator.term();
    }

    public LeadershipState state() {
        return coordinator.state();
    }

    public Leadership leadership() {
        return coordinator;
    }

    public InstanceIdentity identity() {
        return identity;
    }

    public ConnectionPool connections() {
        return connections;
    }

    public GroupPoller poller() {
        return election.poller();
    }

    public CommandHandler operators() {
        return election.operators();
    }

    public LeadershipNotifier notifier() {
        return election.notifier();
    }

    <T> FencedResult<T> runFenced(FencedWork<T> work) {
        return coordinator.runFenced(work);
    }

    /** Steps down as leader or withdraws as candidate. The instance rejoins the election after a cooldown. */
    public void stepDown() {
        inbox.accept(new Event.StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()));
    }

    public Handover handover() {
        return election.handover();
    }

    /** Shuts down gracefully, as on SIGTERM, without waiting for a standby. */
    void stop() {
        stop(Duration.ZERO, Optional.of(Duration.ZERO));
    }

    /** Shuts down gracefully, as on SIGTERM. */
    void stop(Duration stepDownDelay, Optional<Duration> standbyTimeout) {
        try {
            handover().shutDown(stepDownDelay, standbyTimeout);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Stops abruptly, as on SIGKILL, without releasing anything or notifying other instances. */
    void crash() {
        coordinator.close();
    }

    @Override
    public void close() {
        coordinator.close();
        redis.close();
        electionPool.close();
        readBackDataSource.close();
        trafficPool.close();
    }

    @Override
    public String toString() {
        return name();
    }

    public static AgroalDataSource pool(String url, DataSourceImplementation kind, int size) {
        try {
            return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                    .dataSourceImplementation(kind)
                    .connectionPoolConfiguration(pool -> pool.maxSize(size)
                            .acquisitionTimeout(Duration.ofSeconds(5))
                            .exceptionSorter(new PostgreSQLExceptionSorter())
                            .connectionValidator(ConnectionValidator.sqlValidator("SELECT 1", 1))
                            .connectionFactoryConfiguration(factory -> factory.jdbcUrl(url)
                                    .jdbcProperty("loginTimeout", "10")
                                    .principal(new NamePrincipal(PostgresServer.USER)))));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
