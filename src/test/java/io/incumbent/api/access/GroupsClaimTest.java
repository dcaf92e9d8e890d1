package io.incumbent.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Maps signed tokens with the claims of common identity providers to roles. */
class GroupsClaimTest {

    private static final String SERVICE_ACCOUNT = """
            {"kubernetes.io": {"namespace": "ops", "serviceaccount": {"name": "deployer"}}}""";

    private final PublicJsonWebKey key;

    @TempDir
    private Path directory;

    GroupsClaimTest() throws JoseException {
        key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            Okta            | ''                              | {"groups": ["dev", "sre"]}
            Cognito         | cognito:groups                  | {"cognito:groups": ["sre"]}
            Entra ID        | roles                           | {"roles": ["sre"], "groups": ["5d3c"]}
            Auth0           | https://example.com/roles       | {"https://example.com/roles": ["sre"]}
            Keycloak realm  | realm_access.roles              | {"realm_access": {"roles": ["sre"]}}
            Keycloak client | resource_access.a.b/c.roles     | {"resource_access": {"a.b/c": {"roles": ["sre"]}}}
            single group    | groups                          | {"groups": "sre"}
            """)
    void grantsRoleToGroupInConfiguredClaim(String provider, String claim, String claims) throws Exception {
        assertThat(roles(claim, "group:sre", claims)).as(provider).contains("operator");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                  | {"roles": ["sre"], "cognito:groups": ["sre"], "realm_access": {"roles": ["sre"]}}
            ''                  | {"groups": "sre"}
            roles               | {"groups": ["sre"]}
            roles               | {"roles": "former sre"}
            realm_access.roles  | {"realm_access": ["sre"]}
            realm_access.roles  | {"realm_access": {"roles": null}}
            kubernetes.io       | {"kubernetes.io": {}, "groups": ["sre"]}
            """)
    void ignoresEveryOtherClaim(String claim, String claims) throws Exception {
        assertThat(roles(claim, "group:sre", claims)).containsExactly("viewer");
    }

    @ParameterizedTest
    @CsvSource({"system:serviceaccounts:ops, true", "system:serviceaccounts, true", "system:serviceaccounts:op, false"})
    void derivesGroupsOfServiceAccountFromNamespace(String operators, boolean granted) throws Exception {
        assertThat(roles("kubernetes.io", operators, SERVICE_ACCOUNT).contains("operator"))
                .isEqualTo(granted);
    }

    @Test
    void groupOfServiceAccountsMatchesOnlyAfterOptIn() throws Exception {
        try (var log = new LogCapture(GroupsClaim.class)) {
            assertThat(roles("", "system:serviceaccounts:ops", SERVICE_ACCOUNT)).containsExactly("viewer");

            assertThat(log.lines()).anyMatch(line -> line.contains("incumbent.access.groups-claim=kubernetes.io"));
        }
    }

    /** Returns the roles of a token with the given claims. Its subject is a viewer, which proves that it is valid. */
    private Set<String> roles(String claim, String operators, String claims) throws Exception {
        var identities = identityProvider(claim, operators);
        var authorization = List.of("Bearer " + sign(JwtClaims.parse(claims)));
        return Awaitility.await("the key is loaded")
                .until(() -> identities.identify(authorization).getRoles(), roles -> !roles.isEmpty());
    }

    private BearerIdentityProvider identityProvider(String claim, String operators) throws IOException {
        var keys = Files.writeString(directory.resolve("keys"), new JsonWebKeySet(key).toJson());
        var settings = Map.of(
                "incumbent.access.keys",
                keys.toString(),
                "incumbent.access.issuer",
                "https://issuer",
                "incumbent.access.audience",
                "incumbent",
                "incumbent.access.viewers",
                "user:alice",
                "incumbent.access.operators",
                operators,
                "incumbent.access.groups-claim",
                claim);
        return new BearerIdentityProvider(
                TestConfig.of(DispatchConfig.class, Map.of()),
                TestConfig.of(AccessConfig.class, settings),
                new SigningKeys());
    }

    private String sign(JwtClaims claims) throws JoseException {
        claims.setIssuer("https://issuer");
        claims.setAudience("incumbent");
        claims.setSubject("alice");
        claims.setExpirationTimeMinutesInTheFuture(60);
        var signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setKey(key.getPrivateKey());
        signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
        return signature.getCompactSerialization();
    }
}
