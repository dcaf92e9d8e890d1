package io.incumbent.webhook.intake.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Duplicate;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.intake.row.KeyText;
import io.incumbent.webhook.signal.SignalBody;
import io.vertx.core.json.JsonObject;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests webhooks with characters that the encoding of the database lacks. */
@NeedsServers
class IntakeEncodingTest {

    @ParameterizedTest
    @CsvSource({"LATIN1, true", "EUC_JP, false"})
    void replacesOnlyTheValuesThatCannotBeStored(String encoding, boolean canStoreFraction) throws Exception {
        try (var leader = FencedTestLeadership.at(PostgresServer.shared().migratedDatabase(encoding), "a")) {
            leader.acquireLeadership();
            var fixture = IntakeFixture.ofSources(
                    leader,
                    Map.of(),
                    Map.of(
                            "default.scheme",
                            "none",
                            "default.id",
                            "/id",
                            "default.ordering-pointer",
                            "/ticker",
                            "default.headers",
                            "X-*"),
                    InstantSource.system());

            assertThat(send(fixture, "1", "币")).isInstanceOf(Accepted.class);
            assertThat(send(fixture, "币", "é")).isInstanceOf(Accepted.class);
            assertThat(send(fixture, "币", "é")).isInstanceOf(Duplicate.class);

            var hash = KeyText.hash("币");
            assertThat(leader.rows("SELECT key || ' ' || ordering_key FROM signals"
                            + " JOIN deliveries ON signal = id ORDER BY arrival"))
                    .containsExactly("1 " + hash, hash + " é");
            assertThat(leader.rows("SELECT headers FROM signals"))
                    .containsOnly("X-Plain: a\n" + (canStoreFraction ? "X-Other: ½\n" : ""));
        }
    }

    private static IntakeResult send(IntakeFixture fixture, String id, String ticker) {
        var head = SignalRequests.head(
                List.of(),
                _ -> List.of(),
                _ -> List.of(),
                Optional.empty(),
                () -> List.of(Map.entry("X-Plain", "a"), Map.entry("X-Other", "½")));
        var body = JsonObject.of("id", id, "ticker", ticker).encode().getBytes(UTF_8);
        return fixture.submit(SignalRequests.of(head, new SignalBody(body)))
                .toCompletableFuture()
                .join();
    }
}
