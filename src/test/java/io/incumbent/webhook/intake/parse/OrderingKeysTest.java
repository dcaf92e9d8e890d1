package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.SignalBody;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which setting determines the ordering key of a source's signals. */
class OrderingKeysTest {

    /** An empty pointer is not set, and an empty key means that the signal is not ordered. */
    @ParameterizedTest
    @CsvSource({
        "tv, '', '', AAPL",
        "tv, '', /account, A-1",
        "tv, /side, /account, buy",
        "tv, /missing, /account, tv",
        "tv, '', /missing, tv",
        "shop, '', '',",
        "shop, '', /account, A-1",
        "shop, /side, /account, buy",
        "shop, /missing, /account,"
    })
    void prefersSourceThenGlobalPointerThenScheme(String source, String own, String global, String expected) {
        var parser = parser(Map.of(
                "incumbent.sources." + source + ".ordering-pointer",
                own,
                "incumbent.signals.ordering-pointer",
                global));
        var body = body("\"ticker\": \"AAPL\", \"account\": \"A-1\", \"side\": \"buy\"");

        var webhook = parser.parse(SourceRequests.request(source, body));
        var scheduled = parser.parser.createInternalSignal(source, "k", new SignalBody(body.getBytes(UTF_8)));

        assertThat(webhook.orderingKey().orElse(null)).isEqualTo(expected);
        assertThat(scheduled.orderingKey()).isEqualTo(webhook.orderingKey());
    }

    @ParameterizedTest
    @CsvSource({"\"symbol\": \"AAPL\"", "\"ticker\": null", "\"ticker\": \"\""})
    void alertsWithoutTickerShareOneKey(String field) {
        var alert = parser(Map.of()).parse(SourceRequests.request("tv", body(field)));

        assertThat(alert.orderingKey()).contains("tv");
    }

    @Test
    void rejectsInvalidPointer() {
        assertThatThrownBy(() -> parser(Map.of("incumbent.sources.shop.ordering-pointer", "account")))
                .hasMessageStartingWith("incumbent.sources.shop.ordering-pointer is 'account'");
    }

    private static String body(String fields) {
        return "{\"secret\": \"" + SourceRequests.SECRET + "\", " + fields + "}";
    }

    private static TestParser parser(Map<String, String> overrides) {
        var settings = TestConfig.merged(
                Map.of(
                        "incumbent.sources.tv.scheme", "tradingview",
                        "incumbent.sources.tv.secret", SourceRequests.SECRET,
                        "incumbent.sources.shop.scheme", "none"),
                overrides);
        return new TestParser(
                TestConfig.of(SignalsConfig.class, settings),
                Source.all(TestConfig.of(SourcesConfig.class, settings)),
                /* production= */ false,
                InstantSource.system());
    }
}
