package io.incumbent.process;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.awaitility.Awaitility.await;

import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.time.Duration;
import java.util.Map;

/** Sends webhooks that an instance must store. */
public final class Webhooks {

    private Webhooks() {}

    public static ValidatableResponse send(InstanceProcess instance, String key, String body) {
        return send(instance, key, body, Map.of());
    }

    /** Sends a webhook and asserts that it is stored. */
    public static ValidatableResponse send(
            InstanceProcess instance, String key, String body, Map<String, String> headers) {
        return post(
                        given(at(instance.httpPort()))
                                .header("Idempotency-Key", key)
                                .headers(headers)
                                .body(body),
                        "/signals")
                .then()
                .statusCode(200);
    }

    /**
     * Sends a webhook and returns the response.
     *
     * <p>An instance responds with {@code not-stored} if the write takes more than 2.4 seconds. That limit is not
     * configurable and a busy machine can exceed it, so this one response is retried. Any other error, such as a
     * rejection by an instance that is not the leader, is returned.
     */
    public static Response post(RequestSpecification request, String path) {
        return await("the write completes in time")
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> request.post(path), response -> !isWriteTimeout(response));
    }

    private static boolean isWriteTimeout(Response response) {
        return response.statusCode() == 503 && response.<String>path("type").endsWith("/not-stored");
    }
}
