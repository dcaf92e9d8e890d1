package io.incumbent.api.access;

import io.smallrye.config.ConfigMapping;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Settings for API authentication and roles. Token files are reloaded when they change. */
@ConfigMapping(prefix = "incumbent.access")
public interface AccessConfig {

    /** A file that lists the tokens for the viewer role, one per line. */
    Optional<Path> viewersFile();

    /** A file that lists the tokens for the worker role, one per line. */
    Optional<Path> workersFile();

    /**
     * A file that lists the tokens for the operator role, one per line. Operator commands are disabled unless this key
     * or {@code incumbent.access.operators} is set.
     */
    Optional<Path> operatorsFile();

    /**
     * The URL or file path of a JSON Web Key Set (JWKS) from an OpenID Connect (OIDC) provider or from Kubernetes
     * ({@code kubectl get --raw /openid/v1/jwks}). Its keys verify JSON Web Tokens (JWTs).
     */
    Optional<String> keys();

    /**
     * A PEM file with the CA certificates for verifying an HTTPS URL in {@code incumbent.access.keys}. These
     * certificates replace the system's CAs.
     */
    Optional<Path> ca();

    /** The issuer ({@code iss} claim) that a JWT must have. Set it together with {@code incumbent.access.keys}. */
    Optional<String> issuer();

    /** The audience ({@code aud} claim) that a JWT must have. Set it together with {@code incumbent.access.keys}. */
    Optional<String> audience();

    /**
     * The JWT claim that holds the groups, as a list or a single string. Specify the name of the claim, such as
     * {@code roles}, or the path of a nested claim, such as {@code realm_access.roles}. If unset, the groups are the
     * list in the {@code groups} claim.
     */
    Optional<String> groupsClaim();

    /** The JWT subjects ({@code user:NAME}) and groups ({@code group:NAME}) that have the viewer role. */
    Optional<List<String>> viewers();

    /** The JWT subjects ({@code user:NAME}) and groups ({@code group:NAME}) that have the worker role. */
    Optional<List<String>> workers();

    /**
     * The JWT subjects ({@code user:NAME}) and groups ({@code group:NAME}) that have the operator role, for example
     * {@code group:sre,user:alice}.
     */
    Optional<List<String>> operators();
}
