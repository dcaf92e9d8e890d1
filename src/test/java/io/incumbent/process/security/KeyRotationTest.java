package io.incumbent.process.security;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rotation of an issuer's signing keys while an instance is running. Even the first token that is signed with
 * a new key must be accepted.
 */
@NeedsProcesses
@Extended
class KeyRotationTest {
    private static RedisServer redis;
    private static HttpReceiver issuer;
    private static InstanceCluster cluster;
    private static int port;

    @BeforeAll
    static void start() throws IOException {
        redis = RedisServer.start();
        issuer = HttpReceiver.start();
        publishKeys("no-cache");
        var postgres = PostgresServer.shared();
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis),
                Map.of(
                        "INCUMBENT_ACCESS_KEYS",
                        issuer.url().toString(),
                        "INCUMBENT_ACCESS_ISSUER",
                        "issuer",
                        "INCUMBENT_ACCESS_AUDIENCE",
                        "incumbent",
                        "INCUMBENT_ACCESS_WORKERS",
                        "user:ann")));
        port = cluster.scaleAndAwaitLeader(1).httpPort();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        issuer.close();
        redis.close();
    }

    /**
     * Some issuers use a new key without advance notice. Keycloak switches as soon as the key has the highest priority,
     * and Kubernetes switches when its API server restarts.
     */
    @ParameterizedTest
    @ValueSource(strings = {"no-cache", "public, max-age=3600"})
    void acceptsNewKeyAsSoonAsItIsPublished(String cacheControl) throws JoseException {
        var oldKey = generateKey();
        var newKey = generateKey();
        publishKeys(cacheControl, oldKey);
        assertThat(statusWithKey(oldKey)).isEqualTo(200);

        publishKeys(cacheControl, newKey, oldKey);
        assertThat(List.of(statusWithKey(newKey), statusWithKey(oldKey), statusWithKey(generateKey())))
                .containsExactly(200, 200, 401);
    }

    /** Okta publishes the next key in advance and uses Cache-Control to indicate when to fetch the keys again. */
    @Test
    void rejectsWithdrawnKeyAfterCacheExpires() throws JoseException {
        var oldKey = generateKey();
        var newKey = generateKey();
        publishKeys("max-age=5, must-revalidate", oldKey, newKey);
        assertThat(statusWithKey(oldKey)).isEqualTo(200);

        publishKeys("max-age=5, must-revalidate", newKey);
        await().atMost(Duration.ofMinutes(1)).until(() -> statusWithKey(oldKey) == 401);
        assertThat(statusWithKey(newKey)).isEqualTo(200);
    }

    @Test
    void keepsLatestKeyWhileIssuerIsDown() throws JoseException {
        var oldKey = generateKey();
        var newKey = generateKey();
        newKey.setKeyId(oldKey.getKeyId());
        for (var key : List.of(oldKey, newKey)) {
            publishKeys("no-cache", key);
            assertThat(statusWithKey(key)).isEqualTo(200);
        }

        issuer.respondWith(_ -> HttpReceiver.Reply.status(503));
        assertThat(List.of(statusWithKey(oldKey), statusWithKey(newKey))).containsExactly(401, 200);
    }

    private static void publishKeys(String cacheControl, JsonWebKey... keys) {
        issuer.respondWith(_ -> new HttpReceiver.Reply.Status(
                200, Map.of("Cache-Control", cacheControl), new JsonWebKeySet(keys).toJson()));
    }

    private static RsaJsonWebKey generateKey() throws JoseException {
        var key = RsaJwkGenerator.generateJwk(2048);
        key.setKeyId(UUID.randomUUID().toString());
        return key;
    }

    /** Returns the response status of a request whose token is signed with the given key. */
    private static int statusWithKey(RsaJsonWebKey key) throws JoseException {
        var token = new JsonWebSignature();
        token.setPayload(JsonObject.of(
                        "iss",
                        "issuer",
                        "aud",
                        "incumbent",
                        "sub",
                        "ann",
                        "exp",
                        Instant.now().getEpochSecond() + 300)
                .encode());
        token.setKey(key.getPrivateKey());
        token.setKeyIdHeaderValue(key.getKeyId());
        token.setAlgorithmHeaderValue("RS256");
        return given(at(port))
                .header("Authorization", "Bearer " + token.getCompactSerialization())
                .body("{\"max\": 1}")
                .post("/signals/claims")
                .statusCode();
    }
}
