package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.intake.source.Provider;
import io.incumbent.webhook.intake.source.ProviderTable;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.SignalBody;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests every provider in {@code senders.properties} against sample requests in that provider's format. Each sample
 * file cites the library or documentation page that is the source of its signature.
 */
class SendersTest {

    private static final Path SAMPLE_DIRECTORY = Path.of("src/test/resources/senders");
    private static final Map<String, Provider> PROVIDERS = ProviderTable.load();

    record Sample(String name, JsonObject file) {

        String scheme() {
            return file.getString("scheme");
        }

        Provider.Kind kind() {
            return Objects.requireNonNull(PROVIDERS.get(scheme())).kind();
        }

        /** Returns the provider's settings, with the sample's overrides applied. */
        Map<String, String> provider() {
            return TestConfig.merged(
                    Objects.requireNonNull(PROVIDERS.get(scheme())).settings(), ownSettings());
        }

        Map<String, String> ownSettings() {
            return file.getJsonObject("settings", new JsonObject()).stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, setting -> (String) setting.getValue()));
        }

        boolean isChallenge() {
            return file.containsKey("answer");
        }

        Instant sentAt() {
            return Instant.parse(file.getString("at", "2026-12-23T08:00:00Z"));
        }

        Map<String, Source> sources(String secret) {
            var settings = new HashMap<>(ownSettings());
            settings.put("scheme", scheme());
            if (kind() != Provider.Kind.NONE) {
                settings.put("secret", secret);
            }
            if (provider().getOrDefault("signed", "").contains("{url")) {
                settings.put("public-url", "https://hooks.example.com/signals/" + scheme());
            }
            if (provider().getOrDefault("handshake-conditions", "").contains("{verify-token}")) {
                settings.put("verify-token", secret);
            }
            return Source.all(TestConfig.of(
                    SourcesConfig.class,
                    settings.entrySet().stream()
                            .collect(Collectors.toMap(
                                    setting -> "incumbent.sources.s." + setting.getKey(), Map.Entry::getValue))));
        }

        TestParser parser(String secret, Instant now) {
            return new TestParser(
                    TestConfig.of(SignalsConfig.class, Map.of()), sources(secret), true, InstantSource.fixed(now));
        }

        IntakeRequest request() {
            return request(file.getString("body"));
        }

        IntakeRequest request(String body) {
            var headers = file.getJsonObject("headers").stream()
                    .map(header -> Map.entry(header.getKey(), (String) header.getValue()))
                    .toList();
            var query = file.getJsonObject("query", new JsonObject());
            Function<String, List<String>> headerValues = name -> headers.stream()
                    .filter(header -> header.getKey().equalsIgnoreCase(name))
                    .map(Map.Entry::getValue)
                    .toList();
            var urlParts = file.getString("url", "").split("\\?", 2);
            return SignalRequests.of(
                    SignalRequests.head(
                            List.of("s"),
                            headerValues,
                            name -> name.isEmpty()
                                    ? urlParts.length > 1 ? List.of("?" + urlParts[1]) : List.of()
                                    : Stream.ofNullable(query.getString(name)).toList(),
                            Optional.ofNullable(file.getString("contentType")),
                            () -> headers),
                    new SignalBody(body.getBytes(UTF_8)));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static Stream<Sample> samples() {
        try (var files = Files.list(SAMPLE_DIRECTORY)) {
            return files
                    .sorted()
                    .map(file -> {
                        try {
                            return new Sample(
                                    file.getFileName().toString().replace(".json", ""),
                                    new JsonObject(Files.readString(file)));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })
                    .toList()
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Stream<Sample> events() {
        return samples().filter(sample -> !sample.isChallenge());
    }

    static Stream<Sample> signedEvents() {
        return events().filter(sample -> sample.kind() == Provider.Kind.HMAC);
    }

    /** Returns a different secret in the same format. */
    private static String differentSecret(String secret) {
        return secret.substring(0, 8) + (secret.charAt(8) == 'x' ? 'y' : 'x') + secret.substring(9);
    }

    static Stream<Sample> challenges() {
        return samples().filter(Sample::isChallenge);
    }

    @Test
    void everyProviderHasSampleRequest() {
        assertThat(samples().map(Sample::scheme))
                .containsAll(PROVIDERS.keySet().stream()
                        .filter(scheme -> !List.of("hmac", "token", "none").contains(scheme))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("events")
    void acceptsSampleEventAndUsesItsIdAsKey(Sample sample) {
        var signal = SignalRequests.parseValid(
                sample.parser(sample.file().getString("secret"), sample.sentAt()), sample.request());
        var retried = SignalRequests.parseValid(
                sample.parser(sample.file().getString("secret"), sample.sentAt()), sample.request());

        var id = sample.file().getString("id");
        if (id != null) {
            assertThat(signal.key().text()).endsWith(id);
            assertThat(signal.key()).isEqualTo(retried.key());
        }
        assertThat(signal.headers().orElseThrow().text())
                .doesNotContain(sample.file().getString("secret"));
    }

    @ParameterizedTest
    @MethodSource("signedEvents")
    void rejectsForgedOrExpiredRequest(Sample sample) {
        var secret = sample.file().getString("secret");
        var provider = sample.provider();
        boolean signsBody = !provider.getOrDefault("signed", "{body}").startsWith("{/");

        if (!Set.of("ed25519", "ecdsa").contains(provider.getOrDefault("signature-algorithm", ""))) {
            assertThat(SignalRequests.isAccepted(
                            sample.parser(differentSecret(secret), sample.sentAt()), sample.request()))
                    .isFalse();
        }
        var parser = sample.parser(secret, sample.sentAt());
        assertThat(SignalRequests.isAccepted(
                        parser, sample.request(sample.file().getString("body") + " ")))
                .isEqualTo(!signsBody);
        assertThat(SignalRequests.isAccepted(
                        sample.parser(secret, sample.sentAt().plus(Duration.ofHours(26))), sample.request()))
                .as("a day later")
                .isEqualTo(!provider.containsKey("timestamp-header"));
    }

    static Stream<Sample> eventsWithToken() {
        return events().filter(sample -> sample.kind() == Provider.Kind.TOKEN);
    }

    @ParameterizedTest
    @MethodSource("eventsWithToken")
    void rejectsWrongToken(Sample sample) {
        var parser = sample.parser(differentSecret(sample.file().getString("secret")), sample.sentAt());

        assertThat(SignalRequests.isAccepted(parser, sample.request())).isFalse();
    }

    @ParameterizedTest
    @MethodSource("challenges")
    void repliesToVerificationChallenge(Sample sample) throws InvalidRequestException {
        var secret = sample.file().getString("secret");
        var expected = sample.file().getJsonObject("answer");
        var method = sample.file().getString("method");
        var request = sample.request();
        if (method.equals("POST")) {
            sample.parser(secret, sample.sentAt()).checkHead(request.head());
        }
        var reply = method.equals("POST")
                ? sample.parser(secret, sample.sentAt())
                        .replyToChallenge(request)
                        .map(result -> ((IntakeResult.Challenged) result).reply())
                : Optional.ofNullable(sample.sources(secret).get("s"))
                        .flatMap(source ->
                                source.replyToChallenge(method, request.head().values()));

        assertThat(reply).hasValueSatisfying(actual -> {
            assertThat(actual.status()).isEqualTo(expected.getInteger("status"));
            if (expected.getString("body").startsWith("{")) {
                assertThat(new JsonObject(actual.body())).isEqualTo(new JsonObject(expected.getString("body")));
            } else {
                assertThat(actual.body()).isEqualTo(expected.getString("body"));
            }
            assertThat(actual.headers().get("Content-Type")).isEqualTo(expected.getString("contentType"));
            expected.getJsonObject("headers", new JsonObject())
                    .forEach(header ->
                            assertThat(actual.headers()).containsEntry(header.getKey(), (String) header.getValue()));
        });
    }

    @Test
    void doesNotTreatEventAsChallenge() throws InvalidRequestException {
        for (var sample : events().toList()) {
            assertThat(sample.parser(sample.file().getString("secret"), sample.sentAt())
                            .replyToChallenge(sample.request()))
                    .as(sample.name())
                    .isEmpty();
        }
    }

    private static Sample sample(String name) {
        return samples()
                .filter(sample -> sample.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static NewSignal parse(Sample sample) {
        return SignalRequests.parseValid(
                sample.parser(sample.file().getString("secret"), sample.sentAt()), sample.request());
    }

    @ParameterizedTest
    @CsvSource({"shopify, shopify-second-subscription", "hubspot, hubspot-batch"})
    void givesSeparateRequestsDifferentKeys(String first, String second) {
        assertThat(parse(sample(first)).key().text())
                .isNotEqualTo(parse(sample(second)).key().text());
    }

    @ParameterizedTest
    @MethodSource("events")
    void dropsDifferentBodyOnlyIfProviderDocumentsThatRetriesDiffer(Sample sample) {
        assertThat(parse(sample).key().onBodyMismatch() == SignalKey.OnBodyMismatch.DROP)
                .isEqualTo(sample.scheme().equals("stripe"));
    }

    /** The sample is signed for a URL without a port. */
    @Test
    void acceptsTwilioSignatureThatOmitsThePort() {
        var sample = sample("twilio");
        var sources = Source.all(TestConfig.of(
                SourcesConfig.class,
                Map.of(
                        "incumbent.sources.s.scheme", "twilio",
                        "incumbent.sources.s.secret", sample.file().getString("secret"),
                        "incumbent.sources.s.public-url", "https://hooks.example.com:8443/signals/twilio")));
        var parser = new TestParser(
                TestConfig.of(SignalsConfig.class, Map.of()), sources, true, InstantSource.fixed(sample.sentAt()));

        assertThat(SignalRequests.isAccepted(parser, sample.request())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"#&x=1", "#", ";x=1", "&NumMedia=1"})
    void rejectsUnsignedTextAfterTwilioForm(String tail) {
        var sample = sample("twilio");
        var parser = sample.parser(sample.file().getString("secret"), sample.sentAt());

        assertThat(SignalRequests.isAccepted(
                        parser, sample.request(sample.file().getString("body") + tail)))
                .isFalse();
    }

    @Test
    void storesMailgunEventsOnStandbys() {
        assertThat(parse(sample("mailgun")).standbyMayStore()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("events")
    void reportsPublicKeyVerificationAsExpensive(Sample sample) {
        var parser = sample.parser(sample.file().getString("secret"), sample.sentAt());

        assertThat(parser.sourceOf(sample.request().head()).isExpensiveToVerify())
                .isEqualTo(Set.of("discord", "discord-interactions", "sendgrid").contains(sample.scheme()));
    }
}
