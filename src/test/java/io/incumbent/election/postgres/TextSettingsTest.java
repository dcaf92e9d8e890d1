package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalDataSource.FlushMode;
import io.incumbent.Slice;
import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.status.StatusReader;
import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TextSettings;
import io.quarkus.agroal.DataSource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the application's connection pools with role settings that change how PostgreSQL formats and parses text. */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(180)
@NeedsServers
class TextSettingsTest {

    private static final Bid BID = new Bid("a", 1);
    private static final Bid OTHER_BID = new Bid("b", 1);

    @Inject
    LeadershipStore store;

    @Inject
    LeadershipQueries queries;

    @Inject
    DatabaseSetup database;

    @Inject
    Timing timing;

    @Inject
    @DataSource("coordination")
    AgroalDataSource coordinationPool;

    @Inject
    AgroalDataSource trafficPool;

    private final String url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);

    /** Returns one fifth of the settings to keep the test fast. {@link Slice} selects which fifth. */
    static List<String> settings() {
        return Slice.of(TextSettings.all().toList(), 5);
    }

    @AfterEach
    void resetSetting() {
        TextSettings.reset(url);
        recycleSessions();
    }

    @ParameterizedTest
    @MethodSource("settings")
    void storeOperationsAreIndependentOfTextSettings(String setting) throws Exception {
        database.awaitReady();
        PostgresServer.execute(url, "TRUNCATE leadership, leadership_history, instance_metadata");
        TextSettings.set(url, setting);
        recycleSessions();

        var granted = onVirtualThread(() -> store.claim(BID, new Term(6), Continuity.NONE));
        var record = new LeaderRecord(BID, new Term(7), "host-of-a", electedAt());
        assertThat(granted).isEqualTo(new TermResponse.Granted(record));
        assertThat(onVirtualThread(store::readBack)).isEqualTo(new VerifyResponse.Observed(Optional.of(record)));
        assertThat(onVirtualThread(() -> store.renew(BID, new Term(7), Optional.empty(), Continuity.NONE)))
                .isEqualTo(granted);
        assertThat(onVirtualThread(store::read)).isEqualTo(ReadResponse.HELD);
        assertThat(onVirtualThread(() -> store.claim(OTHER_BID, Term.NONE, Continuity.NONE)))
                .isInstanceOfSatisfying(TermResponse.Rejected.class, rejected -> {
                    assertThat(rejected.holder()).contains(record);
                    assertThat(rejected.remaining()).isBetween(Duration.ofMillis(1), timing.ttl());
                });
        assertThat(onVirtualThread(() -> new StatusReader(queries, Optional::empty).instances(Optional.empty())))
                .singleElement()
                .matches(entry -> entry.leader() && !entry.stale());
        onVirtualThread(() -> {
            store.release(BID, EndReason.SHUTDOWN, Optional.empty());
            return true;
        });
        assertThat(onVirtualThread(store::readBack)).isEqualTo(new VerifyResponse.Observed(Optional.empty()));
        assertThat(LeadershipStoreFixture.rows(
                        url, "SELECT term, instance, lost_reason FROM public.leadership_history"))
                .containsExactly("7 a shutdown");
    }

    /** Returns the election time. It is read as epoch microseconds, so the date format settings cannot affect it. */
    private Instant electedAt() {
        long micros = Long.parseLong(LeadershipStoreFixture.rows(
                        url, "SELECT (1000000 * extract(epoch FROM elected_at))::bigint FROM public.leadership")
                .getFirst());
        return Instant.ofEpochSecond(micros / 1_000_000, 1000 * (micros % 1_000_000));
    }

    /**
     * Flushes the pools and waits for the old sessions to end. The flush is asynchronous and could otherwise close a
     * session that the test is using.
     */
    private void recycleSessions() {
        var now = LeadershipStoreFixture.rows(url, "SELECT extract(epoch FROM clock_timestamp())")
                .getFirst();
        coordinationPool.flush(FlushMode.ALL);
        trafficPool.flush(FlushMode.ALL);
        await().until(() -> LeadershipStoreFixture.rows(
                        url,
                        "SELECT pid FROM pg_stat_activity"
                                + " WHERE application_name IN ('incumbent', 'incumbent-coordination')"
                                + " AND extract(epoch FROM backend_start) < " + now)
                .isEmpty());
        await().ignoreExceptions().until(() -> {
            // Opening the first connection may take longer than the election's acquisition timeout.
            try (var connection = coordinationPool.getConnection()) {
                return connection.isValid(0);
            }
        });
    }

    private static <T> T onVirtualThread(Callable<T> call) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.submit(call).get();
        }
    }
}
