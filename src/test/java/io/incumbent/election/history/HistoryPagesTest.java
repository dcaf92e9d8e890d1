package io.incumbent.election.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.history.LeadershipQueries.Filter;
import io.incumbent.election.history.LeadershipQueries.Position;
import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests pagination and filtering of the leadership history, which lists terms and the gaps between them. */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(120)
@NeedsServers
class HistoryPagesTest {

    private static final Filter UNFILTERED =
            new Filter(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * Inserts one term per minute. Every tenth term lasts 50 seconds and is followed by a 10-second gap. The other
     * terms last the full minute.
     */
    private static final String INSERT_HISTORY = """
            INSERT INTO leadership_history
            SELECT 'orders', t, 'i' || t %% 100 || '/' || t, 'i' || t %% 100, 'h', at, 'elected',
                   at + CASE WHEN t %% 10 = 0 THEN interval '50 s' ELSE interval '60 s' END,
                   CASE WHEN t %% 1000 = 0 THEN 'split_brain' WHEN t %% 10 = 0 THEN 'expired' ELSE 'shutdown' END
              FROM (SELECT t, timestamptz '2026-01-01 00:00:00+00' + t * interval '1 min' AS at
                      FROM generate_series(1, %1$d) t) minutes;
            INSERT INTO leadership_gap
            SELECT 'orders', term, lost_at, lost_at + interval '10 s', term + 1, instance, 'h',
                   lost_at - interval '10 s',
                   CASE WHEN term %% 1000 = 0 THEN 'redis_unreachable' ELSE 'expired' END
              FROM leadership_history WHERE term %% 10 = 0;
            """;

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @Inject
    LeadershipQueries history;

    @Inject
    DatabaseSetup database;

    private String url;

    @BeforeEach
    void clearTables() throws InterruptedException {
        database.awaitReady();
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        PostgresServer.execute(url, "TRUNCATE leadership, leadership_history, leadership_gap, instance_metadata");
    }

    @Test
    void listsGapsBetweenLeaderships() {
        insertHistory(11);

        assertThat(queryHistory(UNFILTERED, 5))
                .containsExactly("leadership 11", "gap 10", "leadership 10", "leadership 9", "leadership 8");
        assertThat(history.history(UNFILTERED, 2).getLast()).satisfies(gap -> {
            assertThat(gap.from()).isEqualTo(startOfTerm(10).plusSeconds(50));
            assertThat(gap.to()).isEqualTo(startOfTerm(11));
            assertThat(gap.seconds()).isEqualTo(10);
            assertThat(gap.cause()).isEqualTo("expired");
            assertThat(gap.lastRenewed()).isEqualTo(startOfTerm(10).plusSeconds(40));
            assertThat(gap.gainedReason()).isNull();
            assertThat(gap.lostReason()).isNull();
        });
    }

    @Test
    void paginationReturnsEachEntryOnce() {
        insertHistory(60);
        // Add three gaps to one term. Their start times differ only by microseconds, so a cursor with millisecond
        // precision could not tell them apart.
        PostgresServer.execute(url, """
                INSERT INTO leadership_gap
                SELECT 'orders', 31, timestamptz '2026-01-01 00:31:10+00' + s * interval '1 microsecond',
                       timestamptz '2026-01-01 00:31:20+00', 31, 'i31', 'h', now(), 'expired'
                       FROM generate_series(1, 3) s
                """);
        var allEntries = queryHistory(UNFILTERED, 1000);
        assertThat(allEntries).hasSize(60 + 6 + 3);

        for (int pageSize : new int[] {1, 2, 3, 7, 50}) {
            var pagedEntries = new ArrayList<String>();
            var after = Optional.<Position>empty();
            do {
                var page = history.history(filter(null, null, null, null, after.orElse(null)), pageSize);
                page.forEach(entry -> pagedEntries.add(describe(entry)));
                after = page.size() < pageSize ? Optional.empty() : Optional.of(Position.of(page.getLast()));
            } while (after.isPresent());
            assertThat(pagedEntries).as("pages of %d", pageSize).containsExactlyElementsOf(allEntries);
        }
    }

    @Test
    void filtersByInstanceAndReason() {
        insertHistory(2000);

        assertThat(queryHistory(filter("i10", null, null, null, null), 4))
                .containsExactly("gap 1910", "leadership 1910", "gap 1810", "leadership 1810");
        assertThat(queryHistory(filter(null, "split_brain", null, null, null), 4))
                .containsExactly("leadership 2000", "leadership 1000");
        assertThat(queryHistory(filter(null, "redis_unreachable", null, null, null), 4))
                .containsExactly("gap 2000", "gap 1000");
        assertThat(queryHistory(filter("i10", "redis_unreachable", null, null, null), 4))
                .isEmpty();
    }

    @Test
    void timeRangeMatchesOverlappingEntries() {
        insertHistory(2000);
        var duringTerm10 = startOfTerm(10).plusSeconds(30);

        assertThat(queryHistory(filter(null, null, duringTerm10, startOfTerm(12), null), 9))
                .containsExactly("leadership 11", "gap 10", "leadership 10");
        assertThat(queryHistory(filter(null, null, startOfTerm(10).plusSeconds(50), startOfTerm(11), null), 9))
                .as("entries that only touch the range are excluded")
                .containsExactly("gap 10");
        assertThat(queryHistory(filter(null, null, startOfTerm(1999), null, null), 9))
                .containsExactly("gap 2000", "leadership 2000", "leadership 1999");
        assertThat(queryHistory(filter(null, null, null, startOfTerm(2), null), 9))
                .containsExactly("leadership 1");
        assertThat(queryHistory(filter(null, null, null, START, null), 9)).isEmpty();
        assertThat(queryHistory(filter(null, null, Instant.parse("2030-01-01T00:00:00Z"), null, null), 9))
                .isEmpty();
    }

    @Test
    void includesOngoingGap() {
        insertHistory(9);
        PostgresServer.execute(url, """
                INSERT INTO leadership_history VALUES
                       ('orders', 10, 'a/1', 'a', 'h', now() - interval '60 s', 'elected');
                INSERT INTO leadership VALUES ('orders', 10, 'a/1', 'a', 'h', now() - interval '60 s',
                       now() - interval '30 s', now() - interval '20 s')
                """);

        assertThat(queryHistory(UNFILTERED, 2)).containsExactly("gap 10", "leadership 10");
        assertThat(history.history(UNFILTERED, 1)).singleElement().satisfies(gap -> {
            assertThat(gap.to()).isNull();
            assertThat(gap.seconds()).isBetween(20.0, 80.0);
            assertThat(gap.cause()).isEqualTo("expired");
        });
        assertThat(queryHistory(filter("a", "expired", null, null, null), 2)).containsExactly("gap 10");
        assertThat(queryHistory(filter(null, null, null, null, new Position(10, Optional.empty())), 1))
                .containsExactly("leadership 9");

        PostgresServer.execute(url, "UPDATE leadership SET expires_at = now() + interval '10 s'");
        assertThat(queryHistory(UNFILTERED, 1)).containsExactly("leadership 10");
    }

    private void insertHistory(int count) {
        PostgresServer.execute(url, INSERT_HISTORY.formatted(count).split(";\n"));
    }

    private static Instant startOfTerm(long term) {
        return START.plusSeconds(60 * term);
    }

    private List<String> queryHistory(Filter filter, int limit) {
        return history.history(filter, limit).stream()
                .map(HistoryPagesTest::describe)
                .toList();
    }

    private static String describe(LeadershipQueries.Entry entry) {
        return entry.kind() + " " + entry.term();
    }

    private static Filter filter(
            @Nullable String instance,
            @Nullable String reason,
            @Nullable Instant from,
            @Nullable Instant to,
            @Nullable Position after) {
        return new Filter(
                Optional.ofNullable(instance),
                Optional.ofNullable(reason),
                Optional.ofNullable(from),
                Optional.ofNullable(to),
                Optional.ofNullable(after));
    }
}
