package io.incumbent.election.wiring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Term;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TestConnections;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.mutiny.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs several coordinators in this JVM against a real PostgreSQL and Redis, and inspects the stores' contents. */
public final class ElectionTestBed implements AutoCloseable {

    /** The holder of the latest term according to PostgreSQL. */
    record StoredLeader(String instance, long term) {}

    /** A leader and the term in which it was observed. */
    record ObservedLeader(TestCoordinator leader, Term term) {}

    /** A row of the leadership history. */
    record HistoryRow(long term, String instance, @Nullable String reason) {}

    private final PostgresServer postgres;

    private final Vertx vertx = Vertx.vertx();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final List<TestCoordinator> coordinators = new ArrayList<>();
    private final Map<String, String> settings;
    private RedisServer redis = RedisServer.start();
    private String url;
    private UnaryOperator<String> urlMapper = UnaryOperator.identity();

    /**
     * Starts Redis, and uses the shared PostgreSQL server.
     *
     * @param settings the configuration shared by all coordinators
     */
    public ElectionTestBed(Map<String, String> settings) {
        this(PostgresServer.shared(), settings);
    }

    private ElectionTestBed(PostgresServer postgres, Map<String, String> settings) {
        this.postgres = postgres;
        this.settings = settings;
        url = postgres.migratedDatabase();
    }

    /** Starts both stores, for tests that disrupt or reconfigure PostgreSQL. */
    public static ElectionTestBed withOwnPostgres(Map<String, String> settings) {
        return new ElectionTestBed(
                PostgresServer.start(Map.of("max_connections", "300", "synchronous_commit", "on")), settings);
    }

    /** Closes all coordinators, and switches to new stores. */
    void reset() {
        coordinators.forEach(TestCoordinator::close);
        coordinators.clear();
        // A bid that is still in flight could take the lease after a flush.
        redis.close();
        redis = RedisServer.start();
        meters.clear();
        url = postgres.migratedDatabase();
    }

    /**
     * Makes coordinators that are started later connect to a different URL, such as that of a connection pooler.
     *
     * @param urlMapper maps the URL of the test database to the URL that the coordinators connect to
     */
    void connectThrough(UnaryOperator<String> urlMapper) {
        this.urlMapper = urlMapper;
    }

    /** Starts {@code count} more coordinators and returns all coordinators started so far. */
    @SafeVarargs
    @SuppressWarnings("varargs") // In an incremental build, javac does not see that TestConfig.merged is safe too.
    public final List<TestCoordinator> start(int count, Map<String, String>... overrides) {
        var effectiveSettings = TestConfig.merged(settings, TestConfig.merged(overrides));
        for (int i = 0; i < count; i++) {
            startCoordinator(RandomGenerator.getDefault(), effectiveSettings);
        }
        return coordinators;
    }

    /** Starts a coordinator that generates its instance IDs with the given random generator. */
    TestCoordinator startWithRandom(RandomGenerator random) {
        return startCoordinator(random, settings);
    }

    private TestCoordinator startCoordinator(RandomGenerator random, Map<String, String> effectiveSettings) {
        var coordinator = new TestCoordinator(urlMapper.apply(url), redis, vertx, meters, random, effectiveSettings);
        coordinators.add(coordinator);
        return coordinator;
    }

    public PostgresServer postgres() {
        return postgres;
    }

    public RedisServer redis() {
        return redis;
    }

    /** Returns the URL of the database that holds the election state. */
    public String url() {
        return url;
    }

    RedisKeys keys() {
        return RedisKeys.of("default");
    }

    /** Returns the coordinators that currently consider themselves the leader, and fails if there is more than one. */
    List<TestCoordinator> leaders() {
        var leaders = coordinators.stream()
                .filter(coordinator -> coordinator.term().isPresent())
                .toList();
        assertThat(leaders).as("active leaders").hasSizeLessThanOrEqualTo(1);
        return leaders;
    }

    public TestCoordinator awaitLeader() {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(5, MILLISECONDS)
                .until(this::leaders, found -> found.size() == 1)
                .getFirst();
    }

    /** Like {@link #awaitLeader}, but also returns the term in which the leader was observed. */
    ObservedLeader awaitLeaderAndTerm() {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(1, MILLISECONDS)
                .until(
                        () -> leaders().stream()
                                .flatMap(leader -> leader.term().map(term -> new ObservedLeader(leader, term)).stream())
                                .toList(),
                        found -> found.size() == 1)
                .getFirst();
    }

    /**
     * Waits until the leader has extended its validity period twice, and asserts that it remains the only leader. The
     * second renewal is certain to have started after this call.
     */
    void awaitRenewals(TestCoordinator leader) {
        for (int renewal = 0; renewal < 2; renewal++) {
            var previous = new AtomicReference<>(leader.state().trustedFor());
            await("a renewal").pollInSameThread().until(() -> {
                assertThat(leaders()).containsExactly(leader);
                var remaining = leader.state().trustedFor();
                return remaining.compareTo(previous.getAndSet(remaining)) > 0;
            });
        }
    }

    /** Returns the number of instances that are subscribed to release notifications. */
    long subscriberCount() {
        var channel = keys().channel();
        return redis.withClient(
                jedis -> Long.parseLong(jedis.pubsubNumSub(channel).get(channel)));
    }

    /** Returns the lease value, which starts with the holder's bid, or an empty string if the lease is free. */
    String leaseHolder() {
        return Optional.ofNullable(redis.withClient(jedis -> jedis.get(keys().lease())))
                .orElse("");
    }

    StoredLeader storedLeader() {
        return query("SELECT instance, term FROM leadership", row -> new StoredLeader(row.getString(1), row.getLong(2)))
                .getFirst();
    }

    /**
     * Returns the history of verified terms. On a busy machine a candidate can time out before it verifies its term, so
     * unverified terms are excluded.
     */
    List<HistoryRow> history() {
        return query(
                "SELECT term, instance, lost_reason FROM leadership_history"
                        + " WHERE lost_reason IS DISTINCT FROM 'unverified' ORDER BY term",
                row -> new HistoryRow(row.getLong(1), row.getString(2), row.getString(3)));
    }

    Optional<Term> storedTerm() {
        return Optional.ofNullable(redis.withClient(jedis -> jedis.hget(keys().term(), "term")))
                .map(term -> new Term(Long.parseLong(term)));
    }

    public void execute(String... sql) {
        PostgresServer.execute(url, sql);
    }

    /**
     * Returns latency statistics for all elections since {@link #reset}. Latency is measured from the first acquire
     * request until the term is verified.
     */
    String electionLatencySummary() {
        var snapshot = meters.get("incumbent.leadership.gain").timer().takeSnapshot();
        return "wins=%d mean=%.1fms max=%.1fms %s"
                .formatted(
                        snapshot.count(),
                        snapshot.mean(MILLISECONDS),
                        snapshot.max(MILLISECONDS),
                        Arrays.stream(snapshot.percentileValues())
                                .map(percentile -> "p%.0f=%.1fms"
                                        .formatted(100 * percentile.percentile(), percentile.value(MILLISECONDS)))
                                .collect(Collectors.joining(" ")));
    }

    @Override
    public void close() {
        coordinators.forEach(TestCoordinator::close);
        vertx.close().await().atMost(Duration.ofSeconds(60));
        redis.close();
        postgres.close();
    }

    private <T> List<T> query(String sql, Sql.RowMapper<T> mapper) {
        return TestConnections.query(url, sql, mapper);
    }
}
