package io.incumbent.webhook.intake.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the idempotency key, the ordering key and the source of a signal are determined. */
class SignalKeysTest {

    private static final Map<String, String> POINTER_SETTINGS =
            Map.of("key-pointer", "/data/id", "ordering-pointer", "/data/account", "body-window", "5m");

    private final TestParser parser = SignalRequests.parser(POINTER_SETTINGS);

    @Test
    void resolvesIdempotencyKeyInPrecedenceOrder() {
        var body = "{\"data\": {\"id\": \"inside\"}}".getBytes(java.nio.charset.StandardCharsets.UTF_8);
        var bothKeyHeaders = Map.of("webhook-id", List.of("msg_1"), "Idempotency-Key", List.of("k1"));

        assertThat(SignalRequests.parseValid(parser, SignalRequests.of(body, bothKeyHeaders))
                        .key()
                        .text())
                .isEqualTo("msg_1");
        assertThat(SignalRequests.parseValid(parser, SignalRequests.of(body, Map.of("idempotency-key", List.of("k1"))))
                        .key()
                        .text())
                .isEqualTo("k1");
        assertThat(SignalRequests.parseValid(parser, SignalRequests.of(body, Map.of()))
                        .key()
                        .text())
                .isEqualTo("inside");
        assertThat(parseKey("{\"data\": {}}")).matches("sha256:[0-9a-f]{64}");
        assertThat(parseKey("{\"data\": {\"id\": null}}")).startsWith("sha256:");
    }

    @Test
    void derivesKeyFromBodyOnlyWhenSenderProvidesNone() {
        assertThat(SignalRequests.parseValid(parser, SignalRequests.of("{}"))
                        .key()
                        .isDerivedFromBody())
                .isTrue();
        assertThat(SignalRequests.parseValid(parser, SignalRequests.of("{\"data\": {\"id\": 1}}"))
                        .key()
                        .isDerivedFromBody())
                .isFalse();
        assertThat(SignalRequests.parseValid(parser, SignalRequests.of("{}", "Idempotency-Key", parseKey("{}")))
                        .key()
                        .isDerivedFromBody())
                .isFalse();
    }

    @Test
    void generatesUniqueKeyWhenBodyWindowIsDisabled() {
        var noDeduplication = SignalRequests.parser(Map.of("body-window", "0"));

        var first = SignalRequests.parseValid(noDeduplication, SignalRequests.of("{}"))
                .key();
        var second = SignalRequests.parseValid(noDeduplication, SignalRequests.of("{}"))
                .key();

        assertThat(first.text()).startsWith("request:").isNotEqualTo(second.text());
        assertThat(first.isDerivedFromBody()).isFalse();
    }

    @Test
    void equivalentBodiesHaveSameDerivedKey() {
        assertThat(parseKey("{\"a\": 1, \"b\": [1.0]}")).isEqualTo(parseKey("{\"b\":[1],\"a\":1e0}"));
        assertThat(parseKey("{\"a\": 1}")).isNotEqualTo(parseKey("{\"a\": 2}"));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {"abc, abc", "\"abc\", abc", "\"a\\\"b\\\\c\", a\"b\\c", "` abc `, abc", "a\"b, a\"b"})
    void acceptsQuotedAndUnquotedIdempotencyKey(String headerValue, String key) {
        assertThat(SignalRequests.parseValid(parser, SignalRequests.of("{}", "Idempotency-Key", headerValue))
                        .key()
                        .text())
                .isEqualTo(key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"abc", "\"abc\\\"", "\"a\"b\"", "\"abc\";x=1", "\"\\x\"", "\"\"", "", "a\tb", "a\u0085b"})
    void rejectsMalformedIdempotencyKey(String headerValue) {
        assertThat(SignalRequests.parseInvalid(parser, SignalRequests.of("{}", "Idempotency-Key", headerValue)))
                .isInstanceOf(InvalidRequest.Malformed.class);
    }

    @Test
    void repeatedKeyHeaderMustHaveSameValue() {
        assertThat(SignalRequests.parseValid(parser, SignalRequests.of("{}", "webhook-id", "a", "a"))
                        .key()
                        .text())
                .isEqualTo("a");
        assertThat(SignalRequests.parseInvalid(parser, SignalRequests.of("{}", "webhook-id", "a", "b")))
                .isInstanceOf(InvalidRequest.Malformed.class)
                .extracting(InvalidRequest::detail)
                .asString()
                .contains("webhook-id", "'a', 'b'");
    }

    @Test
    void limitsKeyTo255Characters() {
        assertThat(SignalRequests.parseValid(parser, SignalRequests.of("{}", "webhook-id", "k".repeat(255)))
                        .key()
                        .text())
                .hasSize(255);
        assertThat(SignalRequests.parseInvalid(parser, SignalRequests.of("{}", "webhook-id", "k".repeat(256))))
                .isInstanceOf(InvalidRequest.Malformed.class);
        assertThat(parseKey("{\"data\": {\"id\": \"" + "k".repeat(256) + "\"}}"))
                .matches("sha256:[0-9a-f]{64}");
        assertThat(SignalRequests.parseInvalid(
                                parser, SignalRequests.of("{}", "Idempotency-Key", '"' + "k".repeat(100_000) + '"'))
                        .detail())
                .contains("Idempotency-Key", "1 to 255");
    }

    @ParameterizedTest
    @CsvSource({"12345678901234567890, 12345678901234567890", "1.0, 1", "true, true", "false, false", "12.50, 12.5"})
    void acceptsNumberOrBooleanAsKeyInBody(String json, String key) {
        assertThat(parseKey("{\"data\": {\"id\": " + json + "}}")).isEqualTo(key);
    }

    @Test
    void convertsAnyValueInBodyToDistinctPrintableKey() {
        var values = List.of("{}", "[1]", "\"a\\nb\"", "\"a\\u0000b\"", "\"\\ud800\"", "\"\\ud801\"", "9".repeat(2000));

        assertThat(values.stream().map(json -> parseKey("{\"data\": {\"id\": " + json + "}}")))
                .doesNotHaveDuplicates()
                .allMatch(key -> key.matches("[ -~]{1,255}"));
        assertThat(values.stream()
                        .flatMap(json -> parseOrderingKey("{\"data\": {\"account\": " + json + "}}").stream()))
                .hasSameSizeAs(values)
                .doesNotHaveDuplicates()
                .allMatch(key -> key.matches("[ -~]{1,255}"));
    }

    @Test
    void treatsEmptyStringInBodyAsNoKey() {
        assertThat(parseKey("{\"data\": {\"id\": \"\"}}")).startsWith("sha256:");
        assertThat(parseOrderingKey("{\"data\": {\"account\": \"\"}}")).isEmpty();
    }

    @Test
    void readsOptionalOrderingKeyFromPointer() {
        assertThat(parseOrderingKey("{\"data\": {\"account\": 17}}")).contains("17");
        assertThat(parseOrderingKey("{\"data\": {\"account\": \"17\"}}")).contains("17");
        assertThat(parseOrderingKey("{\"data\": {\"account\": null}}")).isEmpty();
        assertThat(parseOrderingKey("{\"data\": [\"account\"]}")).isEmpty();
        assertThat(parseOrderingKey("7")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/a/b     | {\"a\": {\"b\": \"x\"}}",
                "/a~1b    | {\"a/b\": \"x\"}",
                "/m~0n    | {\"m~n\": \"x\"}",
                "/~01     | {\"~1\": \"x\"}",
                "/        | {\"\": \"x\"}",
                "/a/1     | {\"a\": [0, \"x\"]}",
                "/a/0/c   | {\"a\": [{\"b\": 1, \"c\": \"x\", \"d\": 2}]}",
                "/01      | {\"01\": \"x\"}",
            })
    void resolvesPointersAccordingToRfc6901(String pointer, String body) {
        assertThat(SignalRequests.parseValid(
                                SignalRequests.parser(Map.of("key-pointer", pointer)), SignalRequests.of(body))
                        .key()
                        .text())
                .isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a/01", "/a/-", "/a/2", "/a/99999999999999999999", "/a/+1", "/a/b", "/a/0/x"})
    void fallsBackToBodyKeyWhenPointerDoesNotMatch(String pointer) {
        var signal = SignalRequests.parseValid(
                SignalRequests.parser(Map.of("key-pointer", pointer, "body-window", "5m")),
                SignalRequests.of("{\"a\": [\"x\", 1]}"));

        assertThat(signal.key().text()).startsWith("sha256:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "a/b", "/a~2b", "/a~", "#/a"})
    void rejectsInvalidPointerAtStartup(String pointer) {
        assertThatThrownBy(() -> SignalRequests.parser(Map.of("ordering-pointer", pointer)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("incumbent.signals.ordering-pointer", pointer, "RFC 6901");
    }

    @Test
    void acceptsAtMostOneValidSourceName() {
        assertThat(SignalRequests.parseValid(parser, SignalRequests.withSources(List.of()))
                        .source())
                .isEqualTo("default");
        assertThat(SignalRequests.parseValid(parser, SignalRequests.withSources(List.of("shop-1.eu_west")))
                        .source())
                .isEqualTo("shop-1.eu_west");
        for (var invalidSources : List.of(
                List.of(""),
                List.of("a b"),
                List.of("é"),
                List.of("a\n"),
                List.of("x".repeat(101)),
                List.of("a", "a"))) {
            assertThat(SignalRequests.parseInvalid(parser, SignalRequests.withSources(invalidSources)))
                    .isInstanceOf(InvalidRequest.Malformed.class);
        }
    }

    private String parseKey(String body) {
        return SignalRequests.parseValid(parser, SignalRequests.of(body)).key().text();
    }

    private Optional<String> parseOrderingKey(String body) {
        return SignalRequests.parseValid(parser, SignalRequests.of(body)).orderingKey();
    }
}
