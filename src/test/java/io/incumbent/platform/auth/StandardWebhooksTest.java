package io.incumbent.platform.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import io.incumbent.webhook.intake.request.FormData;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.intake.signature.SignatureVerifier;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests signing and verification against the published test vector and the reference library. */
class StandardWebhooksTest {

    private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    private static final String OTHER_SECRET = "whsec_" + "A".repeat(43) + "=";
    private static final String MESSAGE_ID = "msg_p5jXN8AQM9LWM0D4loKWxJek";
    private static final String BODY = "{\"test\": 2432232314}";
    private static final String SIGNATURE = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=";
    private static final String WRONG_SIGNATURE = "v1,Ceo5qEr07ixe2NLpvHk3FH9bwy/WavXrAFQ/9tdO6mc=";

    /** The timestamp of the published test vector. */
    private static final Instant SIGNED_AT = Instant.ofEpochSecond(1614265330);

    private static final Duration TOLERANCE = Duration.ofMinutes(5);

    private final SignatureVerifier verifier = verifierFor(SECRET, OTHER_SECRET);

    @Test
    void signsAndVerifiesPublishedTestVector() {
        var signer = StandardWebhooks.of("k", List.of(SECRET));

        assertThat(signer.sign(MESSAGE_ID, SIGNED_AT, BODY.getBytes(UTF_8))).isEqualTo(SIGNATURE);
        assertThat(isAccepted(headersWithSignature(SIGNATURE))).isTrue();
    }

    @Test
    void interoperatesWithReferenceLibrary() throws Exception {
        var random = new SplittableRandom(20261121);
        var now = Instant.now();
        for (int i = 0; i < 300; i++) {
            var secret = new byte[24 + random.nextInt(41)];
            random.nextBytes(secret);
            var encodedSecret = "whsec_" + Base64.getEncoder().encodeToString(secret);
            var id = "msg_" + Long.toUnsignedString(random.nextLong(), 36);
            var body = "{\"n\":" + random.nextLong() + ",\"s\":\"" + (char) ('à' + random.nextInt(5000)) + "\"}";
            var reference = new Webhook(encodedSecret);
            var ourSignature =
                    StandardWebhooks.of("k", List.of(SECRET, encodedSecret)).sign(id, now, body.getBytes(UTF_8));
            var referenceSignature = reference.sign(id, now.getEpochSecond(), body);

            reference.verify(body, headers(id, now.getEpochSecond(), ourSignature));
            assertThat(ourSignature).endsWith(referenceSignature);
            var ourVerifier = verifierFor(encodedSecret);
            var referenceHeaders = headers(id, now.getEpochSecond(), referenceSignature);
            assertThat(verify(ourVerifier, referenceHeaders, body, now)).isEmpty();

            var tamperedBody = body.replace("{", "{ ");
            assertThatThrownBy(() -> reference.verify(tamperedBody, headers(id, now.getEpochSecond(), ourSignature)))
                    .isInstanceOf(WebhookVerificationException.class);
            assertThat(verify(ourVerifier, referenceHeaders, tamperedBody, now)).isPresent();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SIGNATURE + " " + WRONG_SIGNATURE,
                WRONG_SIGNATURE + " " + SIGNATURE,
                "v1a,hnO3f9T8Ytu9HwrXslvumlUpqtNVqkhqw/enGzPCXe5BdqzCInXqYXFymVJaA7AZdpXwVLPo3mNl8EM+m7TBAg== "
                        + SIGNATURE,
                "v2,x  " + SIGNATURE + " nonsense",
            })
    void acceptsHeaderWithOneValidSignatureAmongOthers(String header) {
        assertThat(isAccepted(headersWithSignature(header))).isTrue();
    }

    @Test
    void acceptsSignatureFromAnyConfiguredSecret() {
        for (var secret : List.of(SECRET, OTHER_SECRET)) {
            var signature = StandardWebhooks.of("k", List.of(secret)).sign(MESSAGE_ID, SIGNED_AT, BODY.getBytes(UTF_8));

            assertThat(isAccepted(headersWithSignature(signature))).isTrue();
        }
    }

    @Test
    void givesSameReasonForEveryInvalidSignature() {
        var unknownSecret = "whsec_" + "B".repeat(43) + "=";
        var distinctReasons = List.of(
                        WRONG_SIGNATURE,
                        SIGNATURE.replace("OE=", "OF="),
                        SIGNATURE.replace("v1,", "v1a,"),
                        SIGNATURE + "=",
                        "g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
                        "v1,",
                        "",
                        StandardWebhooks.of("k", List.of(unknownSecret))
                                .sign(MESSAGE_ID, SIGNED_AT, BODY.getBytes(UTF_8)))
                .stream()
                .map(header -> rejectionReason(headersWithSignature(header)))
                .distinct();

        assertThat(distinctReasons).hasSize(1);
    }

    @Test
    void signatureCoversIdTimestampAndBody() {
        assertThat(rejectionReason(headers(MESSAGE_ID + "x", SIGNED_AT.getEpochSecond(), SIGNATURE)))
                .contains("Invalid signature");
        assertThat(rejectionReason(headers(MESSAGE_ID, SIGNED_AT.getEpochSecond() + 1, SIGNATURE)))
                .contains("Invalid signature");
        assertThat(verify(verifier, headersWithSignature(SIGNATURE), BODY + " ", SIGNED_AT)
                        .orElseThrow())
                .contains("Invalid signature");
    }

    @ParameterizedTest
    @CsvSource({"-300, true", "300, true", "-301, false", "301, false"})
    void toleratesClockSkewInBothDirections(int seconds, boolean accepted) {
        assertThat(verify(verifier, headersWithSignature(SIGNATURE), BODY, SIGNED_AT.plusSeconds(seconds))
                        .isEmpty())
                .isEqualTo(accepted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"webhook-id", "webhook-timestamp", "webhook-signature"})
    void requiresAllThreeHeaders(String missing) {
        var headers = new HashMap<>(headers(MESSAGE_ID, SIGNED_AT.getEpochSecond(), SIGNATURE));
        headers.remove(missing);

        assertThat(rejectionReason(headers)).contains(missing);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1614265330", "1614265330.0", "1614265330000000000", "16142653x", "١٦"})
    void rejectsTimestampThatIsNotWholeSeconds(String timestamp) {
        var headers = new HashMap<>(headers(MESSAGE_ID, 0, SIGNATURE));
        headers.put("webhook-timestamp", List.of(timestamp));

        assertThat(rejectionReason(headers)).contains("webhook-timestamp");
    }

    @Test
    void signerIsThreadSafe() {
        var signer = StandardWebhooks.of("k", List.of(SECRET));
        var body = BODY.getBytes(UTF_8);

        assertThatCode(() -> assertThat(java.util.stream.IntStream.range(0, 5_000)
                                .parallel()
                                .mapToObj(_ -> signer.sign(MESSAGE_ID, SIGNED_AT, body))
                                .distinct())
                        .containsExactly(SIGNATURE))
                .doesNotThrowAnyException();
    }

    private static SignatureVerifier verifierFor(String... secrets) {
        return SignatureVerifier.ofStandardWebhooks("k", List.of(secrets));
    }

    private boolean isAccepted(Map<String, List<String>> headers) {
        return verify(verifier, headers, BODY, SIGNED_AT).isEmpty();
    }

    private String rejectionReason(Map<String, List<String>> headers) {
        return verify(verifier, headers, BODY, SIGNED_AT).orElseThrow();
    }

    private static Optional<String> verify(
            SignatureVerifier verifier, Map<String, List<String>> headers, String body, Instant now) {
        var request = new RequestValues(
                name -> headers.getOrDefault(name, List.of()), _ -> List.of(), Optional.empty(), FormData.EMPTY);
        return verifier.findError(request, body.getBytes(UTF_8), now, TOLERANCE).map(error -> error.detail());
    }

    private static Map<String, List<String>> headersWithSignature(String signature) {
        return headers(MESSAGE_ID, SIGNED_AT.getEpochSecond(), signature);
    }

    private static Map<String, List<String>> headers(String id, long timestamp, String signature) {
        return Map.of(
                "webhook-id", List.of(id),
                "webhook-timestamp", List.of(String.valueOf(timestamp)),
                "webhook-signature", List.of(signature));
    }
}
