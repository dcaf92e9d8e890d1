package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sender authentication, and the validation of its settings at startup. */
class SenderAuthenticationTest {

    private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    private static final String TOKEN = "correct-horse-battery";

    @Test
    void productionRequiresAuthenticationSetting() {
        assertThat(SignalRequests.parseInvalid(parser(Map.of(), true), SignalRequests.of("{}")))
                .isInstanceOf(InvalidRequest.IntakeClosed.class)
                .extracting(InvalidRequest::detail)
                .asString()
                .contains("incumbent.signals.authentication");
        assertThat(SignalRequests.parseValid(parser(Map.of(), false), SignalRequests.of("{}")))
                .isNotNull();
        assertThat(SignalRequests.parseValid(parser(Map.of("authentication", "none"), true), SignalRequests.of("{}")))
                .isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "Bearer correct-horse-battery, true",
        "bearer correct-horse-battery, true",
        "Bearer another-good-token-1, true",
        "Bearer correct-horse-batterz, false",
        "Bearer correct-horse-battery2, false",
        "Bearer correct-horse, false",
        "Bearer, false",
        "Basic correct-horse-battery, false",
        "correct-horse-battery, false",
    })
    void acceptsOnlyConfiguredBearerTokens(String authorization, boolean accepted) {
        var parser = parser(Map.of("authentication", "bearer", "bearer-tokens", TOKEN + ",another-good-token-1"), true);

        assertThat(SignalRequests.isAccepted(parser, SignalRequests.of("{}", "Authorization", authorization)))
                .isEqualTo(accepted);
    }

    @Test
    void requiresExactlyOneAuthorizationHeader() {
        var parser = parser(Map.of("authentication", "bearer", "bearer-tokens", TOKEN), true);

        assertThat(SignalRequests.parseInvalid(parser, SignalRequests.of("{}")))
                .isInstanceOf(InvalidRequest.Unauthenticated.class);
        assertThat(SignalRequests.parseInvalid(
                        parser, SignalRequests.of("{}", "Authorization", "Bearer " + TOKEN, "Bearer x")))
                .isInstanceOf(InvalidRequest.Unauthenticated.class);
    }

    @Test
    void acceptsRecentSignatureFromAnyConfiguredSecret() {
        var otherSecret = "whsec_" + "A".repeat(43) + "=";
        var settings =
                Map.of("authentication", "standard-webhooks", "secrets", SECRET + "," + otherSecret, "tolerance", "9s");

        for (var secret : List.of(SECRET, otherSecret)) {
            assertThat(SignalRequests.parseValid(
                                    parser(settings, true),
                                    signedRequest(secret, SignalRequests.SIGNED_AT.minusSeconds(9)))
                            .key()
                            .text())
                    .isEqualTo("msg_1");
        }
        assertThat(SignalRequests.parseInvalid(
                        parser(settings, true), signedRequest(SECRET, SignalRequests.SIGNED_AT.minusSeconds(10))))
                .isInstanceOf(InvalidRequest.Unauthenticated.class)
                .extracting(InvalidRequest::detail)
                .asString()
                .contains("webhook-timestamp");
    }

    @Test
    void authenticatesBeforeParsingBody() {
        var parser = parser(Map.of("authentication", "standard-webhooks", "secrets", SECRET), true);

        assertThat(SignalRequests.parseInvalid(parser, SignalRequests.of("not json, not signed")))
                .isInstanceOf(InvalidRequest.Unauthenticated.class)
                .extracting(InvalidRequest::detail)
                .asString()
                .contains("webhook-id");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw",
                "whsec_",
                "whsec_c2hvcnQ=",
                "whsec_not+base64!+not+base64!+not+base64",
                "WHSEC_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw",
            })
    void rejectsMalformedSecretAtStartupWithoutRevealingIt(String secret) {
        assertThatThrownBy(() -> parser(Map.of("authentication", "standard-webhooks", "secrets", secret), true))
                .isInstanceOf(ConfigurationException.class)
                .hasNoCause()
                .hasMessageContainingAll("incumbent.signals.secrets, secret 1 of 1", "whsec_", "24 to 64")
                .hasMessageNotContaining(secret.length() > 10 ? secret.substring(6) : "\0");
    }

    @Test
    void rejectsSecretLongerThan64Bytes() {
        var oversizedSecret = "whsec_" + java.util.Base64.getEncoder().encodeToString(new byte[65]);

        assertThatThrownBy(
                        () -> parser(Map.of("authentication", "standard-webhooks", "secrets", oversizedSecret), true))
                .isInstanceOf(ConfigurationException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"short", "fifteen-letters", "with a blank in it", "contrôle-in-français"})
    void rejectsInvalidTokenWithoutRevealingIt(String token) {
        assertThatThrownBy(() -> parser(Map.of("authentication", "bearer", "bearer-tokens", TOKEN + "," + token), true))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("incumbent.signals.bearer-tokens, token 2 of 2", "at least 16")
                .hasMessageNotContainingAny(token, TOKEN);
    }

    @ParameterizedTest
    @CsvSource({"secrets", "bearer-tokens"})
    void rejectsCredentialsIfAuthenticationIsDisabled(String key) {
        assertThatThrownBy(() -> parser(Map.of("authentication", "none", key, SECRET), true))
                .hasMessageContaining("incumbent.signals." + key + " has no effect");
    }

    @ParameterizedTest
    @CsvSource({"standard-webhooks, incumbent.signals.secrets", "bearer, incumbent.signals.bearer-tokens"})
    void rejectsAuthenticationModeWithoutCredentials(String authentication, String key) {
        assertThatThrownBy(() -> parser(Map.of("authentication", authentication), true))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(key + " is empty");
    }

    private static IntakeRequest signedRequest(String secret, Instant timestamp) {
        var body = "{}".getBytes(UTF_8);
        var headers = Map.of(
                "webhook-id", List.of("msg_1"),
                "webhook-timestamp", List.of(String.valueOf(timestamp.getEpochSecond())),
                "webhook-signature",
                        List.of(StandardWebhooks.of("k", List.of(secret)).sign("msg_1", timestamp, body)));
        return SignalRequests.of(body, headers);
    }

    private static TestParser parser(Map<String, String> settings, boolean production) {
        return SignalRequests.parser(settings, production, InstantSource.fixed(SignalRequests.SIGNED_AT));
    }
}
