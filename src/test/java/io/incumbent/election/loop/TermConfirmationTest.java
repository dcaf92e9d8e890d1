package io.incumbent.election.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStore;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.StoreCalls;
import io.incumbent.election.store.UnmonitoredCalls;
import io.incumbent.election.store.Unused;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Verifies that term confirmation queries a real PostgreSQL and that these queries are rate limited. */
@NeedsServers
class TermConfirmationTest {

    private static final String INSERT_HOLDER = """
            INSERT INTO leadership (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at)
            VALUES ('default', %d, '%s', 'i', 'host', '2026-01-02 00:00:00+00', now(), now() + interval '1 h')
            """;

    private static final LeaderRecord OUR_RECORD =
            new LeaderRecord(new Bid("ours", 1), new Term(7), "host", Instant.parse("2026-01-02T00:00:00Z"));

    private static LeadershipStoreFixture database;
    private static AgroalDataSource pool;
    private static AgroalDataSource readBackDataSource;
    private static LeadershipStore store;

    private final TestTicker ticker = new TestTicker();
    private final List<Event> events = new ArrayList<>();
    private final DirectCalls calls = new DirectCalls();
    private TermConfirmation confirmation;

    @BeforeAll
    static void start() {
        database = LeadershipStoreFixture.create();
        pool = TestCoordinator.pool(database.url, DataSourceImplementation.AGROAL, 3);
        readBackDataSource = TestCoordinator.pool(database.url, DataSourceImplementation.AGROAL_POOLLESS, 3);
        store = LeadershipStoreFixture.newStore(pool, readBackDataSource, TestConfig.DEFAULT);
    }

    @AfterAll
    static void close() {
        pool.close();
        readBackDataSource.close();
    }

    @BeforeEach
    void setUp() {
        setHolder(7, "ours/1");
        var timing = ElectionSettings.timing(TestConfig.of(ElectionConfig.class, TestConfig.DEFAULT));
        confirmation = new TermConfirmation(
                ticker,
                new ElectionStores(Unused.of(LeaseStore.class), store, calls, timing.callTimeout()),
                events::add);
    }

    @Test
    void confirmsTermStoredInPostgres() {
        assertThat(isConfirmed(OUR_RECORD)).isTrue();
        assertThat(events).isEmpty();
    }

    @Test
    void confirmsExpiredTermUntilItIsReleased() {
        database.execute("UPDATE leadership SET expires_at = now() - interval '1 min'");
        assertThat(isConfirmed(OUR_RECORD)).isTrue();
        assertThat(events).isEmpty();

        database.execute("UPDATE leadership SET released_at = now()");
        ticker.advance(Duration.ofSeconds(1));
        assertThat(isConfirmed(OUR_RECORD)).isFalse();
    }

    @Test
    void rejectsSupersededTermAndNotifiesLeader() {
        setHolder(8, "theirs/1");

        assertThat(isConfirmed(OUR_RECORD)).isFalse();

        assertThat(events).singleElement().isInstanceOfSatisfying(Event.HolderMismatch.class, event -> {
            assertThat(event.bid()).isEqualTo(OUR_RECORD.bid());
            assertThat(event.holder()).map(LeaderRecord::term).contains(new Term(8));
        });
    }

    @Test
    void doesNotConfirmTermWhenDatabaseIsUnresponsive() {
        calls.unresponsive = true;

        assertThat(isConfirmed(OUR_RECORD)).isFalse();
        assertThat(events).isEmpty();
    }

    @Test
    void cachesResultForOneSecond() {
        assertThat(isConfirmed(OUR_RECORD)).isTrue();
        setHolder(8, "theirs/1");
        ticker.advance(Duration.ofMillis(999));
        assertThat(isConfirmed(OUR_RECORD)).isTrue();
        assertThat(isConfirmed(new LeaderRecord(OUR_RECORD.bid(), new Term(6), "host", OUR_RECORD.since())))
                .as("the cached result does not apply to another term")
                .isFalse();
        assertThat(calls.callCount).isEqualTo(1);

        ticker.advance(Duration.ofMillis(1));

        assertThat(isConfirmed(OUR_RECORD)).isFalse();
        assertThat(calls.callCount).isEqualTo(2);
    }

    @Test
    void concurrentRequestsShareOneRead() {
        calls.deferred = true;
        var first = confirmation.confirm(OUR_RECORD);
        ticker.advance(Duration.ofSeconds(5));
        var second = confirmation.confirm(OUR_RECORD);
        assertThat(calls.callCount).isEqualTo(1);

        calls.pending.forEach(Runnable::run);

        assertThat(first.toCompletableFuture()).isCompletedWithValue(true);
        assertThat(second.toCompletableFuture()).isCompletedWithValue(true);
    }

    private boolean isConfirmed(LeaderRecord record) {
        CompletionStage<Boolean> result = confirmation.confirm(record);
        return result.toCompletableFuture().join();
    }

    private static void setHolder(long term, String bid) {
        database.clear();
        database.execute(INSERT_HOLDER.formatted(term, bid));
    }

    /** A {@link StoreCalls} implementation that calls the real store synchronously on the test thread. */
    private static final class DirectCalls implements UnmonitoredCalls {

        private final List<Runnable> pending = new ArrayList<>();
        private int callCount;
        private boolean unresponsive;
        private boolean deferred;

        @Override
        public <T> void submit(CallKind target, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback) {
            assertThat(target).isEqualTo(CallKind.READ_BACK);
            callCount++;
            Runnable work = () -> callback.accept(unresponsive ? Optional.empty() : invoke(call));
            if (deferred) {
                pending.add(work);
            } else {
                work.run();
            }
        }

        private static <T> Optional<T> invoke(Callable<T> call) {
            try {
                return Optional.of(call.call());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
