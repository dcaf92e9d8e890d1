package io.incumbent.api.access;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.problem;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.http.RawRequest;
import io.incumbent.api.http.RouteServer;
import io.incumbent.platform.config.RunMode;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointCheckTest {

    private static final NotFoundHints HINTS = new NotFoundHints(8081, 9001);

    private RouteServer server;

    @BeforeEach
    void start() {
        server = new RouteServer((_, router) -> {
            new EndpointCheck(HINTS, _ -> true, RunMode.SERVE).install(router);
            router.route().handler(context -> context.end());
        });
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void rejectsUnknownParameterOfPublicEndpoint() {
        given(at(server.uri())).get("/leader?x=1").then().spec(problem(400, "bad-parameter"));
    }

    @Test
    void rejectsMisspelledWebhookParameterButAllowsOthers() {
        given(at(server.uri())).post("/signals?sorce=a").then().spec(problem(400, "bad-parameter"));
        given(at(server.uri())).post("/signals?provider=a").then().statusCode(200);
    }

    @ParameterizedTest
    @CsvSource({
        "/metrics, /q/metrics",
        "/actuator/prometheus, /q/metrics",
        "/health, /q/health/live",
        "/healthz/, /q/health/live",
        "/livez, /q/health/live",
        "/health/live, /q/health/live",
        "/readyz, /q/health/ready",
        "/-/ready, /q/health/group/instance",
        "/q/metrics, It is served on",
        "/q/health/group/leader, It is served on"
    })
    void pointsToManagementPortForProbesAndMetrics(String path, String expected) {
        var response = given(at(server.uri())).get(path);

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.jsonPath().getString("detail")).contains(expected, "the management port (9001)");
    }

    @Test
    void omitsNumberOfRandomPort() {
        assertThat(new NotFoundHints(0, 0).notFound("/metrics", Endpoints.MAIN).detail())
                .endsWith("use /q/metrics on the management port.");
    }

    /** Uses a raw socket, because an HTTP client would not send these invalid headers unchanged. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Transfer-Encoding: gzip",
                "Transfer-Encoding: identity",
                "Transfer-Encoding: xchunked",
                "Transfer-Encoding: chunked;q=1",
                "Host: other"
            })
    void rejectsAmbiguousRequestAndIgnoresPipelinedRequest(String header) throws IOException {
        var response = RawRequest.send(
                server.uri(),
                "GET /leadership HTTP/1.1\r\nHost: x\r\n" + header + "\r\n\r\nGET /second HTTP/1.1\r\nHost: x\r\n\r\n");

        assertThat(response).startsWith("HTTP/1.1 400 ").doesNotContain(" 404 ", "<open>");
    }
}
