package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.signal.SignalBody;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SignalParserTest {

    private final TestParser parser = SignalRequests.parser(Map.of());

    @Test
    void usesDigestOfCanonicalBodyAsKeyWithinBodyWindow() {
        var withWindow = SignalRequests.parser(Map.of("body-window", "5m"));
        var signal = SignalRequests.parseValid(withWindow, SignalRequests.of(" { \"b\": 2.50, \"a\": [] } "));
        var digest = Sha256.of("{\"a\":[],\"b\":2.5}".getBytes(UTF_8));

        assertThat(signal.bodyDigest()).isEqualTo(digest);
        assertThat(signal.key().text()).isEqualTo("sha256:" + HexFormat.of().formatHex(digest));
        assertThat(signal.body().bytes()).asString(UTF_8).isEqualTo(" { \"b\": 2.50, \"a\": [] } ");
    }

    @Test
    void rejectsInvalidJsonAndReportsPosition() {
        assertThat(SignalRequests.parseInvalid(parser, SignalRequests.of("{\n  \"a\": oops}")))
                .isInstanceOf(InvalidRequest.Malformed.class)
                .extracting(InvalidRequest::detail)
                .asString()
                .contains("line 2, column");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            side=buy         | true
            {"side": "buy",} | false
            ' [1, 2'         | false
            """)
    void suggestsJsonContentTypeOnlyIfBodyIsNotMeantAsJson(String body, boolean expectsHint) {
        var head = SignalRequests.head(
                List.of(), _ -> List.of(), _ -> List.of(), Optional.of("application/x-www-form-urlencoded"), List::of);
        var request = SignalRequests.of(head, new SignalBody(body.getBytes(UTF_8)));

        var detail = SignalRequests.parseInvalid(parser, request).detail();

        assertThat(detail.contains("sent as form data")).as(detail).isEqualTo(expectsHint);
    }

    /**
     * If unsigned source names were allowed, an attacker who captured a signed request could replay it under any source
     * name.
     */
    @Test
    void rejectsUnsignedSourceUnlessExplicitlyAllowed() throws InvalidRequestException {
        var headers = Map.of(
                "webhook-id", "msg_1",
                "webhook-timestamp", Long.toString(SignalRequests.SIGNED_AT.getEpochSecond()),
                "webhook-signature", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
        var head = SignalRequests.head(
                List.of("b"),
                name -> List.of(headers.getOrDefault(name, "")),
                _ -> List.of(),
                Optional.of("application/json"),
                List::of);
        var signedSettings =
                Map.of("authentication", "standard-webhooks", "secrets", "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");

        assertThatThrownBy(() -> SignalRequests.parser(signedSettings).checkHead(head))
                .isInstanceOfSatisfying(
                        InvalidRequestException.class,
                        exception -> assertThat(exception.result().detail()).contains("not covered by the signature"));

        var permissiveSettings = new HashMap<>(signedSettings);
        permissiveSettings.put("unsigned-source", "true");
        SignalRequests.parser(permissiveSettings).checkHead(head);
    }
}
