package io.incumbent.api.access;

import io.smallrye.config.ConfigMapping;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Settings for API authentication and roles. Token files are reloaded when they change. */
@ConfigMapping(prefix = "incumbent.access")
public interface AccessConfig {

    /** The token file for the viewer role. */
    Optional<Path> viewersFile();

    /** The token file for the worker role. */
    Optional<Path> workersFile();

    /** The token file for the operator role. */
    Optional<Path> operatorsFile();

    /**
     * The URL or path of the JSON Web Key Set that verifies JWTs, from an OIDC provider or from Kubernetes
     * ({@code kubectl get --raw /openid/v1/jwks}).
     */
    Optional<String> keys();

    /** A PEM file with the CA certificates for verifying an HTTPS URL in {@code incumbent.access.keys}. */
    Optional<Path> ca();

    /** The issuer ({@code iss} claim) that a JWT must have. Set it together with {@code incumbent.access.keys}. */
    Optional<String> issuer();

    /** The audience ({@code aud} claim) that a JWT must have. Set it together with {@code incumbent.access.keys}. */
    Optional<String> audience();

    /**
     * The name or dotted path of the JWT claim that holds the groups, as a list or a single string. If unset, the list
     * in {@code groups} is used.
     */
    Optional<String> groupsClaim();

    /** The JWT subjects ({@code user:NAME}) and groups ({@code group:NAME}) that have the viewer role. */
    Optional<List<String>> viewers();

    /** The JWT subjects ({@code user:NAME}) and groups ({@code group:NAME}) that have the worker role. */
    Optional<List<String>> workers();

    /** The JWT subjects ({@code user:NAME}) and groups ({@code group:NAME}) that have the operator role. */
    Optional<List<String>> operators();
}
