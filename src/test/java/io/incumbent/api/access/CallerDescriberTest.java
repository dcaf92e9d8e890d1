package io.incumbent.api.access;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.is;

import io.incumbent.api.http.RouteServer;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CallerDescriberTest {

    private static final String TOKEN = "new-token-of-24-characters";

    @Test
    void describesCallerWithoutRevealingToken() {
        var fingerprint = HexFormat.of().formatHex(Sha256.of(TOKEN.getBytes(UTF_8)), 0, 4);
        var describer = new CallerDescriber(new BearerIdentityProvider(
                TestConfig.of(
                        DispatchConfig.class,
                        Map.of(
                                "incumbent.dispatch.authentication",
                                "bearer",
                                "incumbent.dispatch.bearer-tokens",
                                TOKEN)),
                TestConfig.of(AccessConfig.class, Map.of()),
                new SigningKeys()));

        try (var server = new RouteServer(
                (_, router) -> router.route().handler(context -> context.end(describer.describe(context.request()))))) {
            given(at(server.uri()))
                    .header("Authorization", "Bearer " + TOKEN)
                    .header("X-Forwarded-For", "192.0.2.7\ttoken=00000000")
                    .get("/signals")
                    .then()
                    .body(is("127.0.0.1 token=%s forwardedFor='192.0.2.7 token=00000000'".formatted(fingerprint)));
        }
    }
}
