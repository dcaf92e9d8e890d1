package io.incumbent.election.postgres;

import io.agroal.api.AgroalDataSource;
import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.WorkKind;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.history.HistoryConfig;
import io.incumbent.election.history.HistoryRetention;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.SyncMeters;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.election.wiring.InstanceConfig;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TestConnections;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Provides a migrated database and test instances that run the election's SQL directly, without a coordinator. */
public final class LeadershipStoreFixture {

    /** Installs a deferred trigger that records the {@code synchronous_commit} setting in effect at commit time. */
    private static final String INSTALL_COMMIT_RECORDER = """
            CREATE TABLE committed (how text, id int GENERATED ALWAYS AS IDENTITY);
            CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN
                INSERT INTO committed (how) VALUES (current_setting('synchronous_commit'));
                RETURN NULL;
            END $$;
            CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT OR UPDATE ON leadership
                DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION record()
            """;

    /** The election group of all test instances. */
    public static final String GROUP = "orders";

    public static final Duration TTL = Duration.ofSeconds(10);

    /** Long enough that a stalled machine does not cancel a claim. */
    private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(20);

    public final String url;

    private LeadershipStoreFixture(String url) {
        this.url = url;
    }

    /** Creates a database on the shared test server. */
    public static LeadershipStoreFixture create() {
        return on(PostgresServer.shared());
    }

    public static LeadershipStoreFixture on(PostgresServer server) {
        return new LeadershipStoreFixture(server.migratedDatabase());
    }

    /** Wraps an existing database, for example to reach it through a pooler. */
    public static LeadershipStoreFixture at(String url) {
        return new LeadershipStoreFixture(url);
    }

    /** Builds a complete {@link LeadershipStore} for one instance on the given pools. */
    public static LeadershipStore newStore(
            AgroalDataSource pool, AgroalDataSource readBackDataSource, Map<String, String> settings) {
        var election = TestConfig.of(ElectionConfig.class, settings);
        var meters = new SimpleMeterRegistry();
        var trafficPool = new ConnectionPool(pool, TestConfig.of(PoolConfig.class, settings), meters);
        var timing = ElectionSettings.timing(election);
        var syncMeters = new SyncMeters(meters, System::nanoTime, election.leaseStore());
        return new LeadershipStore(
                new ElectionConnections(
                        pool, readBackDataSource, new SearchPath(Optional.empty()), trafficPool, timing, syncMeters),
                trafficPool,
                ElectionSettings.identity(
                        election,
                        TestConfig.of(InstanceConfig.class, settings),
                        RunMode.SERVE,
                        "1",
                        RandomGenerator.getDefault()),
                timing,
                election.leaseStore(),
                TestConfig.of(InstanceHeartbeatConfig.class, settings),
                System::nanoTime,
                new Advertisement(new Eligibility(System::nanoTime, _ -> {}, true), 0, WorkKind.NONE, Optional.empty()),
                syncMeters);
    }

    /** Returns a statement that takes the fence lock of the group in exclusive mode, as a claim does. */
    public static String lockFenceSql(String group) {
        return "SELECT pg_advisory_xact_lock(hashtextextended('" + group + "', 'leadership'::regclass::oid::bigint))";
    }

    /** Deletes all election data. */
    public void clear() {
        execute("TRUNCATE leadership, leadership_history, leadership_gap, instance_metadata");
    }

    public Instance instance(String id) {
        return new Instance(
                url, Identities.registered(GROUP, id, "host-of-" + id, "1.2.3"), TTL, Duration.ofSeconds(30));
    }

    public void execute(String... statements) {
        PostgresServer.execute(url, statements);
    }

    /** Runs a query and returns each row with its columns joined by spaces. */
    public List<String> rows(String query) {
        return rows(url, query);
    }

    public static List<String> rows(String url, String query) {
        return TestConnections.query(url, query, row -> {
            var columns = new ArrayList<String>();
            for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                columns.add(String.valueOf(row.getString(i)));
            }
            return String.join(" ", columns);
        });
    }

    /** Starts recording the commit mode of every change to the leadership row. See {@link #recordedCommitModes}. */
    public void recordCommitModes() {
        execute(INSTALL_COMMIT_RECORDER);
    }

    /** Returns the {@code synchronous_commit} setting of each recorded commit, in order. */
    public List<String> recordedCommitModes() {
        return rows("SELECT how FROM committed ORDER BY id");
    }

    /** Simulates the passage of time by moving the stored timestamps back by the given SQL interval. */
    public void advanceTime(String interval) {
        execute("UPDATE instance_metadata SET started_at = started_at - interval '" + interval + "'");
        execute("UPDATE leadership SET elected_at = elected_at - interval '" + interval
                + "', renewed_at = renewed_at - interval '"
                + interval + "', expires_at = expires_at - interval '" + interval
                + "', released_at = released_at - interval '"
                + interval + "', promotion_seen_at = promotion_seen_at - interval '" + interval + "'");
    }

    /** A test instance that keeps no session state between calls. */
    public static final class Instance {

        public final InstanceIdentity identity;
        final LeadershipTable leadershipTable;
        final InstanceTable instanceTable;
        private final Eligibility eligibility = new Eligibility(System::nanoTime, _ -> {}, true);
        final Advertisement advertisement;
        private final String url;

        public Instance(String url, InstanceIdentity identity, Duration ttl, Duration staleAfter) {
            this(url, identity, ttl, staleAfter, 0);
        }

        Instance(String url, InstanceIdentity identity, Duration ttl, Duration staleAfter, int priority) {
            this.advertisement = new Advertisement(eligibility, priority, WorkKind.NONE, Optional.empty());
            this.url = url;
            this.identity = identity;
            this.instanceTable = new InstanceTable(identity, timing(ttl), staleAfter, () -> 27, advertisement);
            this.leadershipTable = new LeadershipTable(
                    identity, instanceTable, eligibility.work(), timing(ttl), LeaseStoreType.REDIS, CLAIM_TIMEOUT);
        }

        public Bid bid(long number) {
            return new Bid(identity.instance(), number);
        }

        public TermResponse claim(long bid) {
            return claim(bid, Term.NONE);
        }

        public TermResponse claim(long bid, Term highestTerm) {
            return claim(bid, highestTerm, Continuity.NONE);
        }

        TermResponse claim(long bid, Term highestTerm, Continuity continuity) {
            return withConnection(connection -> leadershipTable.claim(connection, bid(bid), highestTerm, continuity));
        }

        public ReadResponse read() {
            return withConnection(leadershipTable::read);
        }

        /** Claims a term and fails the test if the claim is rejected. */
        public LeaderRecord claimOrFail(long bid) {
            return claim(bid) instanceof TermResponse.Granted(var record) ? record : throwClaimRejected();
        }

        private static LeaderRecord throwClaimRejected() {
            throw new AssertionError("the claim was rejected");
        }

        public TermResponse renew(long bid, Term term) {
            return renew(bid, term, Optional.empty());
        }

        TermResponse renew(long bid, Term term, Optional<Duration> sinceExtension) {
            return renew(bid, term, sinceExtension, Continuity.NONE);
        }

        TermResponse renew(long bid, Term term, Optional<Duration> sinceExtension, Continuity continuity) {
            return withConnection(
                    connection -> leadershipTable.renew(connection, bid(bid), term, sinceExtension, continuity));
        }

        public void release(long bid, EndReason reason) {
            release(bid, reason, Optional.empty());
        }

        /** Releases the term. If there is a successor, the next term is reserved for it for two seconds. */
        public void release(long bid, EndReason reason, Optional<String> successor) {
            withConnection(connection -> {
                leadershipTable.release(connection, bid(bid), reason, successor);
                return true;
            });
        }

        /** Releases the term of a crashed instance, and returns the number of its signals that were requeued. */
        public int releaseCrashed(String crashedInstance) {
            return withConnection(connection -> {
                instanceTable.releaseCrashed(connection, List.of(crashedInstance));
                return instanceTable.expireSignalClaims(connection, List.of(crashedInstance));
            });
        }

        public VerifyResponse readBack() {
            return withConnection(leadershipTable::readBack);
        }

        /** Registers the instance and returns the database ID, or empty if another process has the same instance ID. */
        public Optional<String> register() {
            return withConnection(instanceTable::register);
        }

        /** Announces that the leader of {@code term} is stepping down, and returns its possible successors. */
        public Standbys announceStepDown(Term term) {
            return withConnection(connection -> instanceTable.announceStepDown(connection, term));
        }

        public void writeHeartbeat() {
            withConnection(connection -> {
                leadershipTable.writeHeartbeatAndWarmUp(connection);
                return true;
            });
        }

        /** Makes subsequent writes report that this instance is shutting down. */
        void markShuttingDown() {
            eligibility.report(Eligibility.Source.SHUTDOWN, Optional.of(new Ineligibility.ShuttingDown()));
        }

        /** Sets the application health that subsequent writes report. */
        void setHealthy(boolean healthy) {
            eligibility.report(
                    Eligibility.Source.APPLICATION,
                    healthy ? Optional.empty() : Optional.of(new Ineligibility.FailedHealthCheck()));
        }

        ActiveCommands readCommands() {
            return poll(Set.of(), Optional.empty()).commands();
        }

        Poll poll(Set<Long> rejectedCommands, Optional<String> nominee) {
            var query = new PollQuery(identity, advertisement.workKind(), true, Optional::empty);
            return withConnection(connection -> query.poll(connection, rejectedCommands, nominee));
        }

        private static Timing timing(Duration ttl) {
            var third = ttl.dividedBy(3);
            return new Timing(ttl, third, ttl.dividedBy(10), third, third, Timing.RedisOutage.STEP_DOWN);
        }

        /** Deletes one batch of expired rows, as the retention job does, but without the fence. */
        public HistoryRetention.DeletedRows removeOldRows(Map<String, String> settings) {
            var retention = new HistoryRetention(
                    identity,
                    TestConfig.of(HistoryConfig.class, settings),
                    TestConfig.of(InstanceHeartbeatConfig.class, settings));
            return withConnection(retention::deleteBatch);
        }

        private <T> T withConnection(ConnectionPool.Work<T> work) {
            return TestConnections.use(url, work);
        }
    }
}
