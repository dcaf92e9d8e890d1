package io.incumbent.webhook.intake.parse;

import static io.incumbent.webhook.intake.parse.SourceRequests.SECRET;
import static io.incumbent.webhook.intake.parse.SourceRequests.hmac;
import static io.incumbent.webhook.intake.parse.SourceRequests.parser;
import static io.incumbent.webhook.intake.parse.SourceRequests.request;
import static io.incumbent.webhook.intake.parse.SourceRequests.source;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.source.Reply;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.signal.SignalBody;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests configured handshakes and responses. {@link SendersTest} covers the built-in providers. */
class HandshakesTest {

    private static final String SIGNED = "scheme=hmac; signature-header=X-Signature; secret=" + SECRET;
    private static final String POST_HANDSHAKE = "; handshake-method=POST; handshake-conditions=/type=verify";

    @ParameterizedTest
    @ValueSource(strings = {"my token", "a|b", "{url}", "{verify-token}", "a,b=c"})
    void comparesVerifyTokenLiterally(String token) {
        var source = source("scheme=meta; secret=the-secret; verify-token=" + token);

        assertThat(get(source, "?hub.verify_token", token, "?hub.challenge", "42"))
                .map(Reply::body)
                .contains("42");
        assertThat(get(source, "?hub.verify_token", token.substring(0, 2), "?hub.challenge", "42"))
                .isEmpty();
    }

    @Test
    void acknowledgesUnsignedCertificateCheckOfSlack() {
        var parser = parser("scheme=slack; secret=the-secret");
        var head = SignalRequests.head(
                List.of("s"),
                _ -> List.of(),
                _ -> List.of(),
                Optional.of("application/x-www-form-urlencoded"),
                List::of);
        var command = SignalRequests.of(head, new SignalBody("command=%2Fdeploy&text=ssl_check%3D1".getBytes(UTF_8)));

        parser.checkHead(head);
        assertThat(post(parser, SignalRequests.of(head, new SignalBody("ssl_check=1&token=x".getBytes(UTF_8))))
                        .status())
                .isEqualTo(200);
        assertThat(parser.replyToChallenge(command)).isEmpty();
        assertThat(SignalRequests.isAccepted(parser, command)).isFalse();
    }

    @Test
    void authenticatesPostHandshakeByDefault() {
        var parser = parser(SIGNED + POST_HANDSHAKE + "; handshake-body={\"signed\":{hmac /code}}");
        var body = "{\"type\":\"verify\",\"code\":\"abc\"}";

        assertThat(post(parser, request("s", body, "X-Signature", hmac(body))).body())
                .isEqualTo("{\"signed\":\"" + hmac("abc") + "\"}");
        assertThatThrownBy(() -> parser.replyToChallenge(request("s", body, "X-Signature", hmac("other"))))
                .isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void requiresBodySecretInAuthenticatedHandshake() {
        var parser = parser("scheme=token; secret-pointer=/key; secret=the-secret" + POST_HANDSHAKE);

        assertThat(post(parser, request("s", "{\"type\":\"verify\",\"key\":\"the-secret\"}"))
                        .status())
                .isEqualTo(200);
        assertThatThrownBy(() -> parser.replyToChallenge(request("s", "{\"type\":\"verify\"}")))
                .isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void unauthenticatedHandshakeDoesNotAdmitEvents() {
        var parser = parser(SIGNED + POST_HANDSHAKE + "; handshake-authenticated=false; handshake-status=204");
        var event = request("s", "{\"type\":\"order\"}");

        assertThat(post(parser, request("s", "{\"type\":\"verify\"}")).status()).isEqualTo(204);
        assertThat(parser.replyToChallenge(event)).isEmpty();
        assertThat(SignalRequests.parseInvalid(parser, event)).isInstanceOf(InvalidRequest.Unauthenticated.class);
    }

    @Test
    void asanaHandshakeDoesNotChangeSecret() {
        var parser = parser("scheme=asana; secret=the-configured-secret");

        assertThat(post(parser, request("s", "", "X-Hook-Secret", SECRET)).headers())
                .containsEntry("X-Hook-Secret", SECRET);
        assertThat(SignalRequests.isAccepted(parser, request("s", "{}", "X-Hook-Signature", hmac("{}"))))
                .isFalse();
        assertThatThrownBy(() -> parser.checkHead(request("s", "{}").head()))
                .isInstanceOf(InvalidRequestException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SIGNED + "; handshake-method=GET; handshake-body={hmac ?code}",
                SIGNED + POST_HANDSHAKE + "; handshake-authenticated=false; handshake-body={hmac /code}",
                SIGNED + POST_HANDSHAKE + "; handshake-headers=X-Proof: {hmac X-Code}",
                SIGNED + POST_HANDSHAKE + "; signed={/token}; allow-unsigned-payload=true; handshake-body={hmac /code}",
                "scheme=none" + POST_HANDSHAKE + "; handshake-body={hmac /code}",
                "scheme=zoom; secret=the-secret; handshake-authenticated=false",
            })
    void rejectsHandshakeThatSignsValuesChosenByClient(String settings) {
        assertThatThrownBy(() -> source(settings))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("would let anyone obtain a signature");
    }

    @Test
    void escapesValuesForContentTypeOfReply() {
        var value = "<a>\"\r\n&";
        var json = source("handshake-method=GET; handshake-body={\"a\":{?a}}; handshake-headers=X-Echo: {?a}");
        var xml = source("handshake-method=GET; handshake-body=<a>{?a}</a>");

        var reply = get(json, "?a", value).orElseThrow();
        assertThat(reply.body()).isEqualTo("{\"a\":\"<a>\\\"\\r\\n&\"}");
        assertThat(reply.headers())
                .containsEntry("X-Echo", "<a>\"&")
                .containsEntry("X-Content-Type-Options", "nosniff");
        assertThat(get(xml, "?a", value).map(Reply::body)).contains("<a>&lt;a&gt;&quot;\r\n&amp;</a>");
    }

    @Test
    void usesConfiguredSuccessResponse() {
        var reply = source("response-status=202; response-body=[accepted]; response-headers=X-Receiver: hooks")
                .successResponse()
                .orElseThrow();

        assertThat(reply.status()).isEqualTo(202);
        assertThat(reply.body()).isEqualTo("[accepted]");
        assertThat(reply.headers()).containsEntry("Content-Type", "text/plain").containsEntry("X-Receiver", "hooks");
    }

    private static Optional<Reply> get(Source source, String... values) {
        return source.replyToChallenge("GET", request("s", "", values).head().values());
    }

    private static Reply post(TestParser parser, IntakeRequest request) {
        parser.checkHead(request.head());
        return ((IntakeResult.Challenged) parser.replyToChallenge(request).orElseThrow()).reply();
    }
}
