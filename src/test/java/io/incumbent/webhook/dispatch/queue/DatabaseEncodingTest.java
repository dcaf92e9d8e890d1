package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Dead;
import io.incumbent.webhook.dispatch.queue.Outcome.Failed;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that every kind of outcome is recorded, whatever its text and the encoding of the database. */
@Timeout(120)
@NeedsServers
@Extended
class DatabaseEncodingTest {

    private static final Duration LEASE = Duration.ofMinutes(10);
    private static final String ASCII = "422: {\"error\": \"a \\\"b\\\" c:\\\\303\"}";
    private static final String UNICODE = "200: é ✓ 注文 😀 \uFFFD";
    private static final String UNENCODABLE = "a\u0000b\uD83Dc\uDE00";
    private static final String LONGEST = "✓".repeat(500);

    @ParameterizedTest
    @ValueSource(strings = {"UTF8", "SQL_ASCII"})
    void keepsText(String encoding) throws SQLException {
        try (var queue = QueueDatabase.withEncoding(encoding)) {
            var claims = leader(queue);

            for (var text : List.of(ASCII, UNICODE, LONGEST)) {
                assertThat(recordEveryOutcome(queue, claims, text)).containsOnly(text);
            }
            assertThat(recordEveryOutcome(queue, claims, UNENCODABLE)).containsOnly("a b?c?");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"LATIN1", "WIN1251", "EUC_JP", "EUC_KR"})
    void escapesTextThatIsNotAscii(String encoding) throws SQLException {
        try (var queue = QueueDatabase.withEncoding(encoding)) {
            var claims = leader(queue);

            assertThat(recordEveryOutcome(queue, claims, ASCII)).containsOnly(ASCII);
            assertThat(recordEveryOutcome(queue, claims, UNICODE))
                    .allMatch(text -> text.startsWith("200: \\303\\251 \\342\\234\\223 "));
            assertThat(recordEveryOutcome(queue, claims, LONGEST)).allMatch(text -> text.length() == 500);
            assertThat(recordEveryOutcome(queue, claims, UNENCODABLE)).containsOnly("a b?c?");
        }
    }

    private static ClaimStore leader(QueueDatabase queue) {
        var worker = queue.worker("a", LEADER);
        worker.fenced().acquireLeadership();
        return worker.claims();
    }

    /** Returns the stored texts of the outcomes, and that of the failed attempt in the history. */
    private static List<String> recordEveryOutcome(QueueDatabase queue, ClaimStore claims, String text)
            throws SQLException {
        queue.execute("TRUNCATE signals, deliveries");
        queue.insertSignals(4);
        var handles = ((ClaimResult.Claimed) claims.claim("a", 4, SourceSelection.ALL, LEASE))
                .signals().stream().map(ClaimedSignal::handle).toList();

        claims.settle(Map.of(
                handles.get(0), new Completed(text),
                handles.get(1), new Failed(LEASE, text),
                handles.get(2), new Dead("410", text)));
        var completions = new Completions(Map.of(handles.get(3), new Completed(text)));
        claims.claim("a", ClaimRequest.of(1).after(completions), ClaimLeases.uniform(LEASE));

        assertThat(queue.statusCounts()).isEqualTo("COMPLETED=2 DEAD=1 FAILED=1");
        return queue.queryColumn("SELECT detail FROM deliveries"
                + " UNION ALL SELECT past -> 0 ->> 'detail' FROM deliveries WHERE status = 'FAILED'");
    }
}
