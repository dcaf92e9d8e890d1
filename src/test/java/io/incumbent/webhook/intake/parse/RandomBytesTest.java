package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Seeds;
import io.incumbent.webhook.intake.IntakeRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Fuzzes the parser. Every input must be either accepted or rejected with a printable message, and must never cause an
 * unexpected exception.
 */
class RandomBytesTest {

    private static final byte[] SAMPLE_JSON =
            ("{\"id\": \"a\\u0041é\", \"n\": [-0.5e+3, 12, 1e9], \"o\": {\"t\": true, \"f\": false, \"x\": null},"
                            + " \"s\": \"\\ud83d\\ude00\\\"\"}")
                    .getBytes(UTF_8);

    private static final List<String> HEADERS =
            List.of("webhook-id", "webhook-timestamp", "webhook-signature", "idempotency-key", "authorization");

    private static final List<String> JSON_FRAGMENTS = List.of(
            "{", "}", "[", "]", ",", ":", "\"", "\"id\"", "1", "-", "e", "0", ".", "true", "nul", "\\", "\\u", "d83d",
            " ", "\n", "\0", "\uFEFF", "é", "\uD800");

    private final TestParser unauthenticatedParser =
            SignalRequests.parser(Map.of("key-pointer", "/id", "ordering-pointer", "/n/1"));
    private final TestParser signatureParser = SignalRequests.parser(
            Map.of("authentication", "standard-webhooks", "secrets", "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"));
    private final TestParser tokenParser =
            SignalRequests.parser(Map.of("authentication", "bearer", "bearer-tokens", "correct-horse-battery"));

    @Test
    void handlesRandomBytes() {
        Seeds.forEach(2_000, random -> {
            var body = new byte[random.nextInt(60)];
            random.nextBytes(body);
            assertHandled(unauthenticatedParser, SignalRequests.of(body, Map.of()));
        });
    }

    @Test
    void handlesRandomJsonFragments() {
        Seeds.forEach(2_000, random -> {
            var parts =
                    random.ints(random.nextInt(30), 0, JSON_FRAGMENTS.size()).mapToObj(JSON_FRAGMENTS::get);
            assertHandled(unauthenticatedParser, SignalRequests.of(parts.collect(Collectors.joining())));
        });
    }

    @Test
    void handlesMutatedAndTruncatedJson() {
        Seeds.forEach(4_000, random -> {
            var body = SAMPLE_JSON.clone();
            for (int i = random.nextInt(3); i >= 0; i--) {
                body[random.nextInt(body.length)] = (byte) random.nextInt(256);
            }
            int from = random.nextInt(body.length);
            var truncatedBody = Arrays.copyOfRange(body, from, from + random.nextInt(body.length));

            assertHandled(unauthenticatedParser, SignalRequests.of(body, Map.of()));
            assertHandled(unauthenticatedParser, SignalRequests.of(truncatedBody, Map.of()));
        });
    }

    @Test
    void handlesRandomHeaders() {
        Seeds.forEach(1_000, random -> {
            var value = randomText(random);
            var other = randomText(random);
            var name = HEADERS.get(random.nextInt(HEADERS.size()));
            for (var parser : List.of(unauthenticatedParser, signatureParser, tokenParser)) {
                assertHandled(parser, SignalRequests.of("{}", name, value));
                assertHandled(parser, SignalRequests.of("{}", name, value, other));
            }
            var headers = Map.of(
                    "webhook-id", List.of(value),
                    "webhook-timestamp", List.of("1614265330"),
                    "webhook-signature", List.of(other));
            assertThat(SignalRequests.isAccepted(signatureParser, SignalRequests.of(SAMPLE_JSON, headers)))
                    .isFalse();
        });
    }

    @Test
    void handlesRandomSourceNames() {
        Seeds.forEach(
                1_000,
                random ->
                        assertHandled(unauthenticatedParser, SignalRequests.withSources(List.of(randomText(random)))));
    }

    /** Returns a random string of either ASCII characters or arbitrary UTF-16 code units. */
    private static String randomText(RandomGenerator random) {
        int charBound = random.nextBoolean() ? 128 : 65_536;
        return random.ints(random.nextInt(random.nextInt(1, 300)), 0, charBound)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    private static void assertHandled(TestParser parser, IntakeRequest request) {
        try {
            var signal = parser.parse(request);
            assertThat(signal.key().text()).matches("(?s).{1,255}").doesNotContain("\0");
            assertThat(signal.bodyDigest()).hasSize(32);
            assertThat(signal.body()).isSameAs(request.body());
        } catch (InvalidRequestException e) {
            assertThat(e.result().detail()).hasSizeBetween(10, 900).matches("\\P{Cntrl}+");
        }
    }
}
