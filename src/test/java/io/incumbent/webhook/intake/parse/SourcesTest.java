package io.incumbent.webhook.intake.parse;

import static io.incumbent.webhook.intake.parse.SourceRequests.SECRET;
import static io.incumbent.webhook.intake.parse.SourceRequests.parser;
import static io.incumbent.webhook.intake.parse.SourceRequests.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.signal.StoredHeaders;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the per-source settings. {@link SendersTest} covers the requests of individual providers. */
class SourcesTest {

    @Test
    void supportsCustomProviderThroughSettings() {
        var parser = parser(Map.of(
                "scheme", "hmac",
                "secrets", "another secret,whsec_test_secret",
                "signature-header", "X-Shop-Signature",
                "signed", "{timestamp}.{body}",
                "timestamp-header", "X-Shop-Time",
                "id", "/order"));
        var headers = new String[] {
            "X-Shop-Time",
            "1531420618",
            "X-Shop-Signature",
            "70D9DF1B8BE551CF987E38EE6198E50A80368D6B4242CBFD7E570AD6E1BB59F5"
        };

        assertThat(SignalRequests.parseValid(parser, request("s", "{\"id\":\"evt_1\"}", headers))
                        .key()
                        .text())
                .startsWith("request:");
        assertThat(SignalRequests.isAccepted(parser, request("s", "{\"id\":\"evt_2\"}", headers)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "Authorization, bearer a secret of the sender",
        "Authorization, BASIC dXNlcjpwYXNzd29yZA==",
        "X-Token, a secret of the sender",
    })
    void readsTokenFromConfiguredHeader(String header, String value) {
        var parser =
                parser(Map.of("scheme", "token", "signature-header", header, "secrets", SECRET + ",user:password"));

        assertThat(SignalRequests.isAccepted(parser, request("s", "{}", header, value)))
                .isTrue();
        assertThat(SignalRequests.isAccepted(parser, request("s", "{}", header, value + "!")))
                .isFalse();
    }

    @Test
    void verifiesStandardWebhooksSignatureWithPublicKey() throws Exception {
        var keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        var encodedKey = keys.getPublic().getEncoded();
        var secret = "whpk_"
                + Base64.getEncoder()
                        .encodeToString(Arrays.copyOfRange(encodedKey, encodedKey.length - 32, encodedKey.length));
        var signer = Signature.getInstance("Ed25519");
        signer.initSign(keys.getPrivate());
        signer.update("msg_1.1531420618.{}".getBytes(UTF_8));
        var signature = "v1a," + Base64.getEncoder().encodeToString(signer.sign());
        var parser = parser(Map.of("scheme", "standard-webhooks", "secrets", secret));

        assertThat(SignalRequests.isAccepted(parser, standardWebhook("{}", signature)))
                .isTrue();
        assertThat(SignalRequests.isAccepted(parser, standardWebhook("{ }", signature)))
                .isFalse();
        assertThat(SignalRequests.isAccepted(parser, standardWebhook("{}", "v1a,AAAA")))
                .isFalse();
    }

    private static IntakeRequest standardWebhook(String body, String signature) {
        return request(
                "s", body, "webhook-id", "msg_1", "webhook-timestamp", "1531420618", "webhook-signature", signature);
    }

    @Test
    void redactsSecretFromStoredBody() {
        var parser = parser(Map.of("scheme", "tradingview", "secrets", SECRET, "secret-pointer", "/auth/0"));

        var signal = SignalRequests.parseValid(
                parser, request("s", "{\"auth\": [\"" + SECRET + "\"], \"n\": 1.50, \"note\": \"" + SECRET + "\"}"));

        assertThat(signal.body().bytes())
                .asString(UTF_8)
                .isEqualTo("{\"auth\": [\"\"], \"n\": 1.50, \"note\": \"" + SECRET + "\"}");
        assertThat(SignalRequests.isAccepted(parser, request("s", "not JSON " + SECRET)))
                .isFalse();
    }

    @Test
    void redactsSecretFromEveryElementOfBatch() {
        var parser = parser("scheme=graph; secrets=first+secret,second-secret");
        var body = """
                {"n": "é😀", "value": [{"clientState": "%s", "id": "a"}, {"data": {"x": [1]}, "clientState":"%s"},
                 {"clientState" : "%s" }]}""";

        var signal = SignalRequests.parseValid(
                parser, request("s", body.formatted("first+secret", "second-secret", "first\\u002Bsecret")));

        assertThat(signal.body().bytes()).asString(UTF_8).isEqualTo(body.formatted("", "", ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[]",
                "[{'clientState':'the-secret'},{'clientState':'wrong-secret'}]",
                "[{'clientState':'the-secret'},{}]",
                "[{'clientState':'the-secret'},1]",
                "[{'clientState':['the-secret']}]",
            })
    void rejectsBatchUnlessEveryElementHasSecret(String elements) {
        var body = "{\"value\":" + elements.replace('\'', '"') + "}";

        assertThat(SignalRequests.parseInvalid(parser("scheme=graph; secret=the-secret"), request("s", body)))
                .isInstanceOf(InvalidRequest.Unauthenticated.class);
    }

    @Test
    void identifiesBatchByAllOfItsEvents() {
        var parser = parser("scheme=eventgrid; secret=the-secret");
        Function<String, String> key = body -> SignalRequests.parseValid(
                        parser, request("s", body.replace('\'', '"'), "Authorization", "Bearer the-secret"))
                .key()
                .text();

        assertThat(key.apply("[{'id':'a'}]")).isEqualTo("a");
        assertThat(key.apply("[{'id':'a'},{'id':'b'}]")).isEqualTo(key.apply("[{'id':'a'}, {'id':'b'}]"));
        assertThat(Stream.of(
                                "[{'id':'a'}]",
                                "[{'id':'a'},{'id':'b'}]",
                                "[{'id':'a'},{'id':'c'}]",
                                "[{'id':'a b'}]",
                                "[{'id':'a'},{}]",
                                "[{'id':'a'},{'id':null}]")
                        .map(key))
                .doesNotHaveDuplicates();
    }

    @Test
    void treatsIdenticalGraphNotificationsWithoutIdAsSeparateChanges() {
        var parser = parser("scheme=graph; secret=the-secret");
        var request = request("s", "{\"value\":[{\"clientState\":\"the-secret\",\"resource\":\"/me/drive\"}]}");

        assertThat(SignalRequests.parseValid(parser, request).key())
                .isNotEqualTo(SignalRequests.parseValid(parser, request).key());
    }

    @Test
    void dropsDifferentBodyWithConfiguredIdOnlyOnRequest() {
        Function<String, Boolean> dropsBody =
                settings -> SignalRequests.parseValid(parser(settings), request("s", "{\"order\":1}"))
                                .key()
                                .onBodyMismatch()
                        == SignalKey.OnBodyMismatch.DROP;

        assertThat(dropsBody.apply("id=/order")).isFalse();
        assertThat(dropsBody.apply("id=/order; retries-may-differ=true")).isTrue();
        assertThat(SourceRequests.source("scheme=stripe; secret=the-secret; id=/order")
                        .retryBehavior()
                        .bodyMayDiffer())
                .isFalse();
    }

    @Test
    void acceptsEntireAuthorizationHeaderAsSecret() {
        var parser = parser("scheme=okta; secret=Basic dXNlcjpwYXNzd29yZA==");

        assertThat(SignalRequests.isAccepted(parser, request("s", "{}", "Authorization", "Basic dXNlcjpwYXNzd29yZA==")))
                .isTrue();
    }

    @Test
    void acceptsSignatureWithoutBodyIfExplicitlyAllowed() {
        var parser = parser("scheme=hmac; secret=" + SECRET + "; signature-header=X-Signature; signed={/token};"
                + " allow-unsigned-payload=true");
        var signature = SourceRequests.hmac("abc");

        assertThat(SignalRequests.isAccepted(parser, request("s", "{\"token\":\"abc\"}", "X-Signature", signature)))
                .isTrue();
        assertThat(SignalRequests.isAccepted(parser, request("s", "{\"token\":\"abd\"}", "X-Signature", signature)))
                .isFalse();
    }

    /** {@code HMAC} stands for the settings of a valid custom signature. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            secret=the-secret | secret has no effect, because incumbent.sources.s.scheme
            secrets=the-secret | secrets has no effect
            signature-header=X-Signature | signature-header has no effect
            scheme=none; secret=the-secret | secret has no effect, because the scheme 'none'
            scheme=paypal | secret is
            scheme=gitlab; secret=the-secret; signed={body} | signed has no effect, because the scheme 'gitlab'
            scheme=graph; secret=the-secret; body=any | body has no effect
            scheme=graph; secret=the-secret; signature-header=X | signature-header has no effect
            scheme=token; secret=the-secret; signature-header=/a | signature-header is a JSON pointer
            scheme=gitlab; secret=the-secret; headers=X-Gitlab-Token | headers contains 'X-Gitlab-Token'
            scheme=square; secret=the-secret | public-url is not set
            scheme=square; secret=the-secret; public-url=http://a/?b | public-url contains a query string
            scheme=meta; secret=the-secret | verify-token is not set
            scheme=standard-webhooks; signature-algorithm=sha1 | signature-algorithm has no effect
            HMAC; signed={timestamp}; timestamp-header=X-Time | signed is '{timestamp}', which does not contain {body}
            HMAC; signed={Body} | signed is '{Body}', which does not contain {body}
            HMAC; signed={id}{body} | signed is '{id}{body}', which contains {id}
            HMAC; signed={timestamp}{body} | signed is '{timestamp}{body}', which contains
            HMAC; signed={form} | body must be 'any'
            HMAC; signature-header=/signature | signed is '{body}', which covers the body
            HMAC; signature-header=X Signature | signature-header contains 'X Signature'
            HMAC; signature-prefix=v1, | signature-prefix contains ','
            HMAC; signature-separator=-- | signature-separator is '--'
            HMAC; allow-unsigned-payload=true | allow-unsigned-payload has no effect
            HMAC; timestamp-header=X-Time | timestamp-header cannot prevent replay attacks
            HMAC; tolerance=1m | tolerance has no effect
            HMAC; public-url=https://example.com | public-url has no effect
            HMAC; secret-pointer=/secret | secret-pointer has no effect
            HMAC; verify-token=token | verify-token has no effect
            retries-may-differ=true | retries-may-differ has no effect
            body-window=-1s | body-window must be from 0
            authorization=Bearer token | authorization has no effect
            rate=5 | rate has no effect
            handshake-body=ok | handshake-body has no effect
            handshake-method=POST | handshake-conditions is not set
            handshake-method=GET; handshake-conditions=/a | handshake-conditions refers to the body field /a
            handshake-method=GET; handshake-conditions=?a= | handshake-conditions contains '?a='
            handshake-method=GET; handshake-authenticated=true | handshake-authenticated has no effect
            handshake-method=GET; handshake-body={"a":"{?a}"} | handshake-body is not valid JSON
            handshake-method=GET; handshake-headers=Content-Type: {?a} | handshake-headers must not take
            response-status=500 | response-status is 500
            response-status=204; response-body=ok | response-body has no effect
            response-body={/id} | response-body contains {/id}
            response-headers=Content-Length: 1 | response-headers contains 'Content-Length: 1'
            """)
    void rejectsIneffectiveSettingAtStartup(String settings, String expectedMessage) {
        var expanded = settings.replace("HMAC", "scheme=hmac; secret=the-secret; signature-header=X-Signature");

        assertThatThrownBy(() -> parser(expanded))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("incumbent.sources.s." + expectedMessage)
                .hasMessageNotContaining("the-secret");
    }

    @Test
    void storesOnlyAllowedHeaders() {
        var parser = parser(Map.of("scheme", "gitlab", "secrets", SECRET, "headers", "X-Team"));

        var signal = SignalRequests.parseValid(
                parser,
                request(
                        "s",
                        "{}",
                        "X-Gitlab-Token",
                        SECRET,
                        "X-GitLab-Event",
                        "Push Hook",
                        "Cookie",
                        "a=b",
                        "X-Other",
                        "1",
                        "x-team",
                        "blue"));

        assertThat(signal.headers().map(StoredHeaders::values))
                .contains(Map.of("X-GitLab-Event", "Push Hook", "x-team", "blue"));
        assertThat(signal.json()).isTrue();
    }

    @Test
    void storesHeaderInUtf8UnlessItContainsASecret() {
        var secret = "another-secret-of-sufficient-length-€";
        var parser = parser(Map.of("scheme", "github", "secrets", SECRET + "," + secret, "headers", "X-*"));
        var name = StoredHeaders.encode("Ärger 日本語");
        var signature = "sha256=" + SourceRequests.hmac("{}");
        var copy = StoredHeaders.encode(secret);

        var signal = SignalRequests.parseValid(
                parser, request("s", "{}", "X-Hub-Signature-256", signature, "X-Name", name, "X-Copy", copy));

        assertThat(signal.headers().orElseThrow().values())
                .containsEntry("X-Name", name)
                .doesNotContainKey("X-Copy");
    }

    @Test
    void acceptsNonJsonBodyOnlyIfSourceAllowsIt() {
        var anyBodyParser = parser(Map.of("body", "any"));

        assertThat(SignalRequests.parseValid(anyBodyParser, request("s", "a=b&c=d"))
                        .json())
                .isFalse();
        assertThat(SignalRequests.isAccepted(parser(Map.of("body", "json")), request("s", "a=b&c=d")))
                .isFalse();
    }

    @Test
    void rejectsUnknownSourceOnceAnySourceIsConfigured() {
        var parser = parser(Map.of("body", "any"));

        assertThat(SignalRequests.parseInvalid(parser, request("t", "{}")).detail())
                .contains("'t'", "incumbent.sources");
        assertThat(SignalRequests.isAccepted(parser, SignalRequests.of("{}"))).isTrue();
    }

    @Test
    void requestWithoutSourceUsesDefaultSource() {
        var config = Map.of("incumbent.sources.default.scheme", "gitlab", "incumbent.sources.default.secrets", SECRET);
        var parser = SourceRequests.parserOfConfig(config);

        assertThat(SignalRequests.isAccepted(parser, SignalRequests.of("{}"))).isFalse();
        assertThat(SignalRequests.isAccepted(parser, SignalRequests.of("{}", "X-Gitlab-Token", SECRET)))
                .isTrue();
    }

    @Test
    void rejectsListInSingleSecret() {
        assertThatThrownBy(() -> parser(Map.of("scheme", "stripe", "secret", "whsec_hunter2,whsec_hunter3")))
                .hasMessageContaining("incumbent.sources.s.secrets")
                .hasMessageNotContaining("hunter");
    }

    @ParameterizedTest
    @CsvSource({
        "scheme, gihub, 'must be one of alertmanager, asana'",
        "scheme, github, incumbent.sources.s.secret is empty",
        "scheme, hmac, incumbent.sources.s.signature-header",
        "headers, Cookie, incumbent.sources.s.headers contains 'Cookie'",
        "id, /~, incumbent.sources.s.id",
    })
    void rejectsInvalidSourceSettingAtStartup(String key, String value, String expectedMessage) {
        assertThatThrownBy(() -> parser(Map.of(key, value)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(expectedMessage);
    }
}
