package io.incumbent.api.access;

import static io.incumbent.api.access.Permission.OPERATE;
import static io.incumbent.api.access.Permission.PROCESS_SIGNALS;
import static io.incumbent.api.access.Permission.READ_SIGNALS;
import static io.incumbent.api.access.Permission.VIEW_INSTANCES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.incumbent.api.access.BearerMechanism.BearerRequest;
import io.incumbent.api.http.Problem;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.webhook.dispatch.delivery.http.CertificateFiles;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.DispatchConfig.Authentication;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.security.identity.SecurityIdentity;
import io.smallrye.mutiny.Uni;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessRulesTest {

    private static final String TOKEN = "old-token-of-24-characters";

    private static final OriginResolver ORIGINS = new OriginResolver("0.0.0.0");

    private static RsaJsonWebKey firstTemplate;
    private static RsaJsonWebKey secondTemplate;

    @BeforeAll
    static void generateKeys() throws JoseException {
        firstTemplate = RsaJwkGenerator.generateJwk(2048);
        secondTemplate = RsaJwkGenerator.generateJwk(2048);
    }

    @Test
    void observerWarnsAboutTokensThatItDoesNotRequire(@TempDir Path directory) throws IOException {
        var viewers = Map.of(
                "incumbent.access.viewers-file",
                Files.writeString(directory.resolve("v"), TOKEN).toString());
        var tokens = configure(Optional.empty(), List.of(), viewers).identities();
        var open = TestConfig.of(DispatchConfig.class, Map.of("incumbent.dispatch.authentication", "none"));
        var unset = TestConfig.of(DispatchConfig.class, Map.of());
        try (var log = new LogCapture(AccessRules.class)) {
            var _ = new AccessRules(unset, RunMode.OBSERVE, tokens, ORIGINS, new SimpleMeterRegistry());
            var _ = new AccessRules(open, RunMode.RUN, tokens, ORIGINS, new SimpleMeterRegistry());
            assertThat(log.lines()).isEmpty();

            var _ = new AccessRules(open, RunMode.OBSERVE, tokens, ORIGINS, new SimpleMeterRegistry());
            assertThat(log.lines()).singleElement().asString().contains("WARN", "dispatch.authentication=none");
        }
    }

    @Test
    void disablesQueueInProductionUntilAuthenticationIsConfigured() {
        var problem = configure(Optional.empty(), List.of(), true).check(PROCESS_SIGNALS, List.of());

        assertThat(problem.orElseThrow().status()).isEqualTo(403);
        assertThat(problem.orElseThrow().detail()).contains("incumbent.dispatch.authentication");
        assertThat(configure(Optional.empty(), List.of(), true).check(VIEW_INSTANCES, List.of()))
                .as("a new installation lists its instances to local callers without a token")
                .isEmpty();
        assertThat(configure(Optional.empty(), List.of(), false).check(PROCESS_SIGNALS, List.of()))
                .isEmpty();
        assertThat(configure(Optional.of(Authentication.NONE), List.of(), true).check(PROCESS_SIGNALS, List.of()))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        ",       VIEW_DETAILS,   true,  false",
        ",       VIEW_INSTANCES, true,  false",
        "BEARER, VIEW_DETAILS,   true,  false",
        "BEARER, VIEW_INSTANCES, false, false",
        "NONE,   VIEW_DETAILS,   true,  true",
        "NONE,   VIEW_INSTANCES, true,  true"
    })
    void grantsViewWithoutTokenByOrigin(
            @Nullable Authentication authentication, Permission permission, boolean local, boolean remote) {
        var tokens = authentication == Authentication.BEARER ? List.of(TOKEN) : List.<String>of();
        var access = configure(Optional.ofNullable(authentication), tokens, true);
        var anonymous = access.identities().identify(List.of());

        assertThat(access.rules().isGranted(permission, Origin.LOCAL, anonymous))
                .isEqualTo(local);
        assertThat(access.rules().isGranted(permission, Origin.REMOTE, anonymous))
                .isEqualTo(remote);
    }

    @Test
    void outputNeedsTokenEvenLocallyWithoutAuthentication() {
        var access = configure(Optional.of(Authentication.NONE), List.of(), true);

        var problem = access.rules()
                .check(Permission.READ_OUTPUT, Origin.LOCAL, access.identities().identify(List.of()));

        assertThat(problem.orElseThrow().status()).isEqualTo(403);
        assertThat(problem.orElseThrow().detail()).contains("output of a job", "incumbent.access.viewers-file");
    }

    @Test
    void tellsRemoteCallerHowToConfigureViewerToken() {
        var access = configure(Optional.empty(), List.of(), true);

        var problem = access.rules()
                .check(VIEW_INSTANCES, Origin.REMOTE, access.identities().identify(List.of()));

        assertThat(problem.orElseThrow().status()).isEqualTo(403);
        assertThat(problem.orElseThrow().detail()).contains("incumbent.access.viewers-file");
    }

    @Test
    void tokenFileEnablesQueueAuthentication(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("operators"), TOKEN);
        var access = configure(Optional.empty(), List.of(), Map.of("incumbent.access.operators-file", file.toString()));

        assertThat(access.check(PROCESS_SIGNALS, List.of()).orElseThrow().status())
                .isEqualTo(401);
        assertThat(access.check(PROCESS_SIGNALS, List.of("Bearer " + TOKEN))).isEmpty();
    }

    @Test
    void ignoresCommentLinesAtStartupAndOnReload(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("operators"), "# Ann\n" + TOKEN + "\n#former-token-of-ben\n");
        var access = configure(Optional.empty(), List.of(), Map.of("incumbent.access.operators-file", file.toString()));
        assertThat(access.permissions(TOKEN)).contains(OPERATE);
        assertThat(access.permissions("#former-token-of-ben")).doesNotContain(OPERATE);

        Files.writeString(file, "# Ann and Eve\n#" + TOKEN + "\nnew-token-of-24-characters\n");
        assertThat(access.permissions("new-token-of-24-characters")).contains(OPERATE);
        assertThat(access.permissions("#" + TOKEN)).doesNotContain(OPERATE);
    }

    @Test
    void rejectsInvalidTokenConfigurationAtStartup() {
        assertThatThrownBy(() -> configure(Optional.of(Authentication.BEARER), List.of(), true))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("incumbent.dispatch.bearer-tokens");
        assertThatThrownBy(() -> configure(Optional.of(Authentication.BEARER), List.of("secret-short"), true))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("incumbent.dispatch.bearer-tokens")
                .hasMessageNotContaining("secret-short");
        assertThatThrownBy(() -> configure(Optional.of(Authentication.NONE), List.of(TOKEN), true))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("Set incumbent.dispatch.authentication=bearer")
                .hasMessageNotContaining(TOKEN);
        assertThatThrownBy(() -> configure(Optional.empty(), List.of(), Map.of("incumbent.access.operators", "ann")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("incumbent.access.keys is not set");
    }

    @Test
    void grantsRoleByTokenFileAndRevokesRemovedToken(@TempDir Path directory) throws IOException {
        var files = Map.of(
                "viewers", "viewer-token-of-16", "workers", "worker-token-of-16", "operators", "operator-token-16");
        var settings = new HashMap<String, String>();
        for (var file : files.entrySet()) {
            var path = Files.writeString(directory.resolve(file.getKey()), file.getValue() + "\n");
            settings.put("incumbent.access." + file.getKey() + "-file", path.toString());
        }
        var access = configure(Optional.of(Authentication.BEARER), List.of(), settings);

        assertThat(access.permissions("viewer-token-of-16")).containsExactly(VIEW_INSTANCES, READ_SIGNALS);
        assertThat(access.permissions("worker-token-of-16"))
                .containsExactly(VIEW_INSTANCES, READ_SIGNALS, PROCESS_SIGNALS);
        assertThat(access.permissions("operator-token-16"))
                .containsExactly(VIEW_INSTANCES, READ_SIGNALS, PROCESS_SIGNALS, OPERATE);
        assertThat(access.permissions("unknown-token-of-24")).isEmpty();
        assertThat(access.status(PROCESS_SIGNALS, "viewer-token-of-16")).isEqualTo(403);
        assertThat(access.status(PROCESS_SIGNALS, "unknown-token-of-24")).isEqualTo(401);

        Files.writeString(directory.resolve("operators"), "another-token-of-24");
        Files.setLastModifiedTime(
                directory.resolve("operators"), FileTime.from(Instant.now().plusSeconds(5)));
        Awaitility.await().until(() -> access.permissions("operator-token-16").isEmpty());
        assertThat(access.permissions("another-token-of-24")).contains(OPERATE);

        var modified = FileTime.from(Instant.now().plusSeconds(9));
        Files.setLastModifiedTime(Files.writeString(directory.resolve("operators"), ""), modified);
        assertThat(access.permissions("another-token-of-24"))
                .as("the token was removed")
                .isEmpty();
        Files.setLastModifiedTime(
                Files.writeString(directory.resolve("operators"), "short\nthird-token-of-24-characters"), modified);
        assertThat(access.permissions("third-token-of-24-characters")).contains(OPERATE);
        Files.delete(directory.resolve("operators"));
        assertThat(access.permissions("third-token-of-24-characters")).isEmpty();
    }

    @Test
    void grantsHighestRoleToTokenListedInSeveralFiles(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("tokens"), TOKEN).toString();
        var settings = Map.of("incumbent.access.viewers-file", file, "incumbent.access.operators-file", file);

        assertThat(configure(Optional.empty(), List.of(), settings).permissions(TOKEN))
                .contains(OPERATE);
    }

    @Test
    void disablesOperatorCommandsWithoutOperatorsFile() {
        var problem =
                configure(Optional.of(Authentication.NONE), List.of(), true).check(OPERATE, List.of());

        assertThat(problem.orElseThrow().status()).isEqualTo(403);
        assertThat(problem.orElseThrow().detail()).contains("set incumbent.access.operators-file");
        assertThatThrownBy(() -> configure(
                        Optional.empty(), List.of(), Map.of("incumbent.access.operators-file", "/nowhere/tokens")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("incumbent.access.operators-file: cannot read the token file /nowhere/tokens");
    }

    /**
     * Uses JWTs like those issued by Kubernetes and OIDC providers. The signing keys are served over HTTP and rotated
     * during the test.
     */
    @Test
    void mapsJwtSubjectOrGroupToRole() throws Exception {
        var firstKey = copyOf(firstTemplate, "1");
        var secondKey = copyOf(secondTemplate, "2");
        var servedKey = new AtomicReference<>(firstKey);
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/keys", exchange -> {
            var keys = new JsonWebKeySet(servedKey.get()).toJson().getBytes(UTF_8);
            exchange.sendResponseHeaders(200, keys.length);
            exchange.getResponseBody().write(keys);
            exchange.close();
        });
        server.start();
        try {
            var access = configureWithSigningKeys(
                    "http://127.0.0.1:" + server.getAddress().getPort() + "/keys");
            var deployer = "system:serviceaccount:ops:deployer";

            Awaitility.await("the keys are loaded")
                    .until(() -> !access.permissions(signJwt(firstKey, deployer, "incumbent", 5))
                            .isEmpty());
            assertThat(access.permissions(signJwt(firstKey, deployer, "incumbent", 5)))
                    .contains(OPERATE);
            assertThat(access.permissions(signJwt(firstKey, "somebody", "incumbent", 5)))
                    .as("the role is granted to its group")
                    .containsExactly(VIEW_INSTANCES, READ_SIGNALS);
            assertThat(access.permissions(signJwt(firstKey, deployer, "another service", 5)))
                    .isEmpty();
            assertThat(access.permissions(signJwt(firstKey, deployer, "incumbent", -5)))
                    .isEmpty();
            assertThat(access.permissions(signJwt(secondKey, deployer, "incumbent", 5)))
                    .isEmpty();
            servedKey.set(secondKey);
            Awaitility.await("the new key is fetched")
                    .until(() -> !access.permissions(signJwt(secondKey, deployer, "incumbent", 5))
                            .isEmpty());
        } finally {
            server.stop(0);
        }
    }

    @Test
    void triesEverySigningKeyWhenKeyIdIsMissing(@TempDir Path directory) throws Exception {
        var oldKey = copyOf(firstTemplate, null);
        var newKey = copyOf(secondTemplate, null);
        newKey.setAlgorithm(AlgorithmIdentifiers.RSA_PSS_USING_SHA256);
        var file = Files.writeString(directory.resolve("keys"), new JsonWebKeySet(oldKey).toJson());
        var access = configureWithSigningKeys(file.toString());
        Awaitility.await("the key is loaded")
                .until(() -> !access.permissions(signJwt(oldKey, "x", "incumbent", 5))
                        .isEmpty());

        Files.writeString(file, new JsonWebKeySet(oldKey, newKey).toJson());

        Awaitility.await("the new key is read")
                .until(() -> !access.permissions(signJwt(newKey, "x", "incumbent", 5))
                        .isEmpty());
        assertThat(access.permissions(signJwt(oldKey, "x", "incumbent", 5))).isNotEmpty();
    }

    @Test
    void prefixesDistinguishSubjectsFromGroups(@TempDir Path directory) throws Exception {
        var key = copyOf(firstTemplate, "key");
        var file = Files.writeString(directory.resolve("keys"), new JsonWebKeySet(key).toJson());
        var access = configure(
                Optional.of(Authentication.BEARER),
                List.of(),
                Map.of(
                        "incumbent.access.keys", file.toString(),
                        "incumbent.access.issuer", "https://issuer",
                        "incumbent.access.audience", "incumbent",
                        "incumbent.access.viewers", "group:everybody",
                        "incumbent.access.operators", "group:sre,user:alice,user:everybody"));
        Awaitility.await("the key is loaded")
                .until(() -> access.permissions(signJwt(key, "alice", "incumbent", 5))
                        .contains(OPERATE));

        for (var subject : List.of("sre", "group:sre", "user:alice")) {
            assertThat(access.permissions(signJwt(key, subject, "incumbent", 5)))
                    .as(subject)
                    .containsExactly(VIEW_INSTANCES, READ_SIGNALS);
        }
    }

    @Test
    void loadsSigningKeysFromProviderWithPrivateCa(@TempDir Path directory) throws Exception {
        var key = copyOf(firstTemplate, "1");
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(CertificateFiles.serverContext("here")));
        server.createContext("/keys", exchange -> {
            var keys = new JsonWebKeySet(key).toJson().getBytes(UTF_8);
            exchange.sendResponseHeaders(200, keys.length);
            exchange.getResponseBody().write(keys);
            exchange.close();
        });
        server.start();
        var ca = Files.copy(CertificateFiles.file("elsewhere.crt"), directory.resolve("ca.crt"));
        try (var log = new LogCapture(JwtVerifier.class)) {
            var access = configure(
                    Optional.of(Authentication.BEARER),
                    List.of(),
                    Map.of(
                            "incumbent.access.keys",
                                    "https://127.0.0.1:" + server.getAddress().getPort() + "/keys",
                            "incumbent.access.ca", ca.toString(),
                            "incumbent.access.issuer", "https://issuer",
                            "incumbent.access.audience", "incumbent",
                            "incumbent.access.viewers", "group:everybody"));
            log.awaitLine("incumbent.access.ca");

            Files.writeString(ca, Files.readString(CertificateFiles.file("here.crt")));

            Awaitility.await("the keys are loaded")
                    .until(() -> !access.permissions(signJwt(key, "x", "incumbent", 5))
                            .isEmpty());
        } finally {
            server.stop(0);
        }
    }

    private static Access configureWithSigningKeys(String location) {
        return configure(
                Optional.of(Authentication.BEARER),
                List.of(),
                Map.of(
                        "incumbent.access.keys", location,
                        "incumbent.access.issuer", "https://issuer",
                        "incumbent.access.audience", "incumbent",
                        "incumbent.access.viewers", "group:everybody",
                        "incumbent.access.operators", "system:serviceaccount:ops:deployer"));
    }

    private static RsaJsonWebKey copyOf(RsaJsonWebKey template, @Nullable String id) {
        var key = new RsaJsonWebKey(template.getRsaPublicKey());
        key.setPrivateKey(template.getPrivateKey());
        key.setKeyId(id);
        return key;
    }

    private static String signJwt(RsaJsonWebKey key, String subject, String audience, int validMinutes)
            throws JoseException {
        var claims = new JwtClaims();
        claims.setIssuer("https://issuer");
        claims.setSubject(subject);
        claims.setAudience(audience);
        claims.setStringListClaim("groups", "everybody");
        claims.setExpirationTimeMinutesInTheFuture(validMinutes);
        var signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setKey(key.getPrivateKey());
        Optional.ofNullable(key.getKeyId()).ifPresent(signature::setKeyIdHeaderValue);
        signature.setAlgorithmHeaderValue(
                Optional.ofNullable(key.getAlgorithm()).orElse(AlgorithmIdentifiers.RSA_USING_SHA256));
        return signature.getCompactSerialization();
    }

    private static Access configure(Optional<Authentication> authentication, List<String> tokens, boolean production) {
        return configure(authentication, tokens, production, Map.of());
    }

    private static Access configure(
            Optional<Authentication> authentication, List<String> tokens, Map<String, String> settings) {
        return configure(authentication, tokens, true, settings);
    }

    private static Access configure(
            Optional<Authentication> authentication,
            List<String> tokens,
            boolean production,
            Map<String, String> settings) {
        var dispatch = Map.of(
                "incumbent.dispatch.authentication",
                authentication.map(Enum::name).orElse("").toLowerCase(Locale.ROOT),
                "incumbent.dispatch.bearer-tokens",
                String.join(",", tokens));
        var identities = new BearerIdentityProvider(
                TestConfig.of(DispatchConfig.class, dispatch),
                TestConfig.of(AccessConfig.class, settings),
                new SigningKeys());
        var rejections = new SimpleMeterRegistry().counter("rejections");
        return new Access(identities, new AccessRules(authentication, identities, ORIGINS, production, rejections));
    }

    /** Authenticates a caller and applies the rules, as Quarkus does for a request. */
    private record Access(BearerIdentityProvider identities, AccessRules rules) {

        Optional<Problem> check(Permission permission, List<String> authorization) {
            return rules.check(permission, Origin.LOCAL, authenticate(authorization));
        }

        List<Permission> permissions(String token) {
            var identity = authenticate(List.of("Bearer " + token));
            return Stream.of(VIEW_INSTANCES, READ_SIGNALS, PROCESS_SIGNALS, OPERATE)
                    .filter(permission ->
                            rules.check(permission, Origin.REMOTE, identity).isEmpty())
                    .toList();
        }

        int status(Permission permission, String token) {
            return check(permission, List.of("Bearer " + token)).orElseThrow().status();
        }

        private SecurityIdentity authenticate(List<String> authorization) {
            return identities
                    .authenticate(
                            new BearerRequest(authorization),
                            task -> Uni.createFrom().item(task))
                    .await()
                    .indefinitely();
        }
    }
}
