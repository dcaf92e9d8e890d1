package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TestConnections;
import io.incumbent.stores.Zone;
import io.incumbent.stores.ZoneStores;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * An application in each zone of a group that makes fenced writes, and is partitioned together with its instance. It
 * keeps using a term until the fence rejects it, as a former leader's application might.
 */
final class ZoneWriters implements AutoCloseable {

    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    private static final String TABLE = """
            CREATE SCHEMA shop;
            CREATE TABLE shop.writes (id bigint GENERATED ALWAYS AS IDENTITY, term bigint, body text);
            GRANT USAGE ON SCHEMA shop TO incumbent;
            GRANT SELECT, INSERT ON shop.writes TO incumbent
            """;

    /** The response is large too, because transaction_timeout ends a stalled request, but not a stalled response. */
    private static final String WRITE = "INSERT INTO shop.writes (term, body) VALUES (?, ?) RETURNING repeat(body, 8)";

    /** The IDs are assigned while the fence lock is held. */
    private static final String OUT_OF_ORDER = """
            SELECT format('write %s has term %s, after term %s', id, term, highest)
              FROM (SELECT id, term, max(term) OVER (ORDER BY id) AS highest FROM shop.writes) w
             WHERE term < highest
            """;

    private final ZoneStores stores;
    private final ZoneGroup group;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<Long> committedTerms = ConcurrentHashMap.newKeySet();
    private final Map<Zone, SQLException> lastErrors = new ConcurrentHashMap<>();
    private final AtomicInteger committed = new AtomicInteger();
    private final AtomicInteger rejected = new AtomicInteger();

    ZoneWriters(ZoneStores stores, ZoneGroup group) {
        this.stores = stores;
        this.group = group;
    }

    void start(SplittableRandom seeds) {
        PostgresServer.execute(stores.superuserUrl(), TABLE);
        for (var member : group.members()) {
            var random = seeds.split();
            threads.execute(() -> {
                while (!threads.isShutdown()) {
                    member.leaderTerm().ifPresent(term -> writeUntilRejected(member.zone(), term, random));
                    LockSupport.parkNanos(RETRY_DELAY.toNanos());
                }
            });
        }
    }

    private void writeUntilRejected(Zone zone, long term, RandomGenerator random) {
        while (!threads.isShutdown()) {
            try (var connection = stores.connectFrom(zone)) {
                connection.setAutoCommit(false);
                while (!threads.isShutdown()) {
                    write(connection, term, "x".repeat(random.nextInt(5_000, 60_000)));
                }
            } catch (SQLException e) {
                lastErrors.put(zone, e);
                if ("INC01".equals(e.getSQLState())) {
                    rejected.incrementAndGet();
                    return;
                }
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private void write(Connection connection, long term, String body) throws SQLException {
        try (var fence = connection.prepareStatement("SELECT incumbent_fence(?, ?)");
                var write = connection.prepareStatement(WRITE)) {
            fence.setString(1, group.toString());
            fence.setLong(2, term);
            fence.execute();
            write.setLong(1, term);
            write.setString(2, body);
            write.execute();
        }
        connection.commit();
        committed.incrementAndGet();
        committedTerms.add(term);
    }

    void assertCommittedIn(long term) {
        assertThat(committedTerms)
                .as("terms with a fenced write; last errors: %s", lastErrors)
                .contains(term);
    }

    void assertTermOrder() {
        assertThat(TestConnections.query(stores.superuserUrl(), OUT_OF_ORDER, row -> row.getString(1)))
                .isEmpty();
    }

    String summary() {
        return "fencedWrites=" + committed + " rejectedWrites=" + rejected;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
