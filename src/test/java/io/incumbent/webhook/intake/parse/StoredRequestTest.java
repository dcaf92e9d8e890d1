package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.signal.SignalBody;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which parts of a request's URL and headers are stored. */
class StoredRequestTest {

    private static final String SECRET = "s3cret/of+this-test";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            order=A-1717&note=a%20b+c                   | order=A-1717&note=a%20b+c
            key=anything&order=1                        | order=1
            order=1&KEY=anything;flag                   | order=1;flag
            k%65y=anything&order=1                      | order=1
            order=1&access_token=unchecked              | order=1
            copy=s3cret/of+this-test&order=1            | order=1
            copy=Bearer%20s3cret%2Fof%2Bthis-test&a&a=  | a&a=
            source=newsletter                           | source=newsletter
            name=Z\u00c3\u00b6&broken=100%              | name=Z%C3%B6&broken=100%
            key=anything                                |
            """)
    void storesQueryStringWithoutSecrets(String query, String expected) {
        var parser = SourceRequests.parser("scheme=token; signature-header=?key; secret=" + SECRET);

        var signal = SignalRequests.parseValid(parser, request(List.of("s"), true, query, Map.of("?key", SECRET)));

        assertThat(signal.headers().orElseThrow().values().get("Incumbent-Query"))
                .isEqualTo(expected);
    }

    @Test
    void omitsSourceParameterThatNamesTheSourceAndSharedTokens() {
        var token = "a-bearer-token-of-this-test";
        var parser = SignalRequests.parser(Map.of("authentication", "bearer", "bearer-tokens", token));
        var headers = Map.of("Authorization", "Bearer " + token);

        var signal = SignalRequests.parseValid(
                parser, request(List.of("a"), false, "source=a&t=" + token + "&n=1", headers));

        assertThat(signal.headers().orElseThrow().values()).isEqualTo(Map.of("Incumbent-Query", "n=1"));
        assertThat(signal.contentType()).contains("application/json");
        assertThat(SignalRequests.parseValid(parser, request(List.of("a"), false, "source=a", headers))
                        .headers())
                .isEmpty();
    }

    @Test
    void wildcardsStoreNoCredentialsAndNoForgedQuery() {
        var parser = SourceRequests.parser(
                "scheme=token; signature-header=?key; secret=" + SECRET + "; headers=X-*,aeg-*,Incumbent-*");
        var values = Map.of(
                "?key", SECRET,
                "X-Gitlab-Event", "Push Hook",
                "X-Gitlab-Token", "another-secret",
                "aeg-sas-key", "another-secret",
                "X-Original-URI", "/signals/s?key=" + SECRET,
                "X-Forwarded-URI", "/signals/s?key=%%%02X%s".formatted((int) SECRET.charAt(0), SECRET.substring(1)),
                "Incumbent-Query", "admin=true");

        var signal = SignalRequests.parseValid(parser, request(List.of("s"), true, "key=" + SECRET, values));

        assertThat(signal.headers().orElseThrow().values()).containsOnlyKeys("X-Gitlab-Event");
    }

    @Test
    void wildcardsStoreNoSharedToken() {
        var token = "a-bearer-token-of-this-test";
        var shared = Map.of("incumbent.signals.authentication", "bearer", "incumbent.signals.bearer-tokens", token);
        var source = SourceRequests.source("scheme=none; headers=X-*");
        var parser = new TestParser(
                TestConfig.of(SignalsConfig.class, shared), Map.of("s", source), false, InstantSource.system());
        var request = SourceRequests.request("s", "{}", "X-Event", "push", "X-Original-Authorization", token);

        var signal = SignalRequests.parseValid(parser, request);

        assertThat(signal.headers().orElseThrow().values()).containsOnlyKeys("X-Event");
    }

    @Test
    void storesCredentialThatUserNamesForTargetToVerify() {
        var parser = SourceRequests.parser("scheme=none; headers=X-Gitlab-Token");

        var signal = SignalRequests.parseValid(parser, SourceRequests.request("s", "{}", "X-Gitlab-Token", "t"));

        assertThat(signal.headers().orElseThrow().values()).containsOnlyKeys("X-Gitlab-Token");
    }

    /** @param values the headers, and the decoded query parameters with a leading question mark */
    private static IntakeRequest request(
            List<String> sources, boolean namedInPath, String query, Map<String, String> values) {
        var head = new IntakeRequest.Head(
                sources,
                namedInPath,
                name -> Stream.ofNullable(values.get(name)).toList(),
                name -> Stream.ofNullable(name.isEmpty() ? "?" + query : values.get("?" + name))
                        .toList(),
                Optional.of("application/x-www-form-urlencoded"),
                () -> List.copyOf(values.entrySet()),
                new AtomicBoolean());
        return SignalRequests.of(head, new SignalBody("{}".getBytes(UTF_8)));
    }
}
