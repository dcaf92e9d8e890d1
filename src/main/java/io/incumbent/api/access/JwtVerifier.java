package io.incumbent.api.access;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.tls.ReloadingTls;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.platform.tls.TlsSettingNames;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.JoseException;

/**
 * Verifies JSON Web Tokens (JWTs) that were issued by an OpenID Connect provider or by Kubernetes.
 *
 * <p>A background thread loads the signing keys at startup, when they expire, and when a token matches none of them.
 * The last case is necessary because some providers sign with a new key as soon as they publish it.
 *
 * <p>This class uses jose4j directly because the key resolver of SmallRye JWT reads a key file only once, does not
 * try several keys that have no ID, and does not reload a key that was replaced under the same ID. That resolver
 * also fetches keys on the calling thread, and limits forced reloads in whole minutes.
 */
final class JwtVerifier {

    private static final Log LOG = Log.of(JwtVerifier.class);

    private static final Pattern BEARER_JWT = Pattern.compile("(?i)Bearer +([\\w-]+\\.[\\w-]+\\.[\\w-]*) *");
    private static final int CLOCK_SKEW_SECONDS = 30;

    /** Prevents a client that sends tokens with unknown keys from overloading the provider. */
    private static final Duration MIN_RELOAD_INTERVAL = Duration.ofSeconds(2);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

    /** How long a request waits for the keys to be reloaded. */
    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(5);

    static final String CA_SETTING = "incumbent.access.ca";

    private final ReloadingTls tls;
    private final String issuer;
    private final String audience;
    private final GroupsClaim groupsClaim;
    private final Semaphore reloadRequests = new Semaphore(0);
    private volatile JwtConsumer consumer;

    /**
     * Completes, with a meaningless value, when the next reload to start has finished. A request does not wait for a
     * reload that is already in progress, because that reload may miss the new key.
     */
    private volatile CompletableFuture<Boolean> nextReload = new CompletableFuture<>();

    /**
     * Starts loading the keys in the background, so that an instance can start while the provider is down.
     *
     * @throws ConfigurationException if the issuer or the audience is not set, because tokens that were issued for
     *     another service would then be accepted
     */
    JwtVerifier(String location, SigningKeys keys, AccessConfig config) {
        ConfigRules.requireSingleUrl("incumbent.access.keys", location);
        this.issuer = requireSetting("issuer", config.issuer());
        this.audience = requireSetting("audience", config.audience());
        this.groupsClaim = new GroupsClaim(config);
        var files = TlsFiles.caOnly(CA_SETTING, config.ca());
        if (location.regionMatches(true, 0, "http:", 0, 5)) {
            // Plain HTTP ignores the CA. Warn as AccessConfig, because "incumbent check" hides what this class logs.
            files.unusedWarning("incumbent.access.keys").ifPresent(Log.of(AccessConfig.class)::warn);
        }
        this.tls = new ReloadingTls(files);
        try {
            var _ = tls.current();
        } catch (IOException e) {
            throw new ConfigurationException(e.getMessage(), e);
        }
        this.consumer = createConsumer(List.of());
        Thread.ofVirtual().name("access-keys").start(() -> runReloadLoop(location, keys));
    }

    private static String requireSetting(String key, Optional<String> value) {
        return value.orElseThrow(() -> new ConfigurationException("incumbent.access." + key
                + " is not set. It is required to validate signed tokens when incumbent.access.keys is set."));
    }

    /** Returns the {@link JwtPrincipals} of a valid token, or an empty set for any other Authorization header. */
    Set<String> principals(List<String> authorization) {
        try {
            return verify(authorization);
        } catch (InvalidJwtException e) {
            if (LOG.isDebugEnabled()) {
                LOG.debug("signed token rejected: " + e.getMessage());
            }
            return Set.of();
        }
    }

    /**
     * Requests a key reload if the token's signature matches none of the cached keys.
     *
     * @return a stage that completes when the reload finishes or times out, or empty if no reload is needed
     */
    Optional<CompletionStage<?>> reloadIfKeyUnknown(List<String> authorization) {
        try {
            var _ = verify(authorization);
        } catch (InvalidJwtException e) {
            // jose4j reports a key that it cannot find as a miscellaneous error.
            if (e.hasErrorCode(ErrorCodes.MISCELLANEOUS) || e.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)) {
                var reload =
                        nextReload.copy().completeOnTimeout(false, RELOAD_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                reloadRequests.release();
                return Optional.of(reload);
            }
        }
        return Optional.empty();
    }

    private Set<String> verify(List<String> authorization) throws InvalidJwtException {
        var token = BEARER_JWT.matcher(String.join(",", authorization));
        var principals = new HashSet<String>();
        if (token.matches()) {
            var claims = consumer.processToClaims(token.group(1));
            principals.add(JwtPrincipals.user(claims.getClaimValueAsString("sub")));
            groupsClaim.groups(claims.getClaimsMap()).forEach(group -> principals.add(JwtPrincipals.group(group)));
        }
        return principals;
    }

    private void runReloadLoop(String location, SigningKeys keys) {
        try {
            while (true) {
                var currentReload = nextReload;
                nextReload = new CompletableFuture<>();
                var delay = reload(location, keys);
                currentReload.complete(true);

                // Wait until the delay has elapsed or a reload is requested, but at least for the minimum interval.
                Thread.sleep(MIN_RELOAD_INTERVAL);
                var _ = reloadRequests.tryAcquire(
                        delay.minus(MIN_RELOAD_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
                reloadRequests.drainPermits();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Loads the keys and returns the delay until the next reload. If loading fails, the previous keys remain valid. */
    private Duration reload(String location, SigningKeys keys) {
        try {
            var keySet = keys.fetch(location, tls.current());
            consumer = createConsumer(keySet.keys());
            return keySet.cacheTime();
        } catch (IOException | JoseException | RuntimeException e) {
            LOG.warn(describeFailure(location, e));
            return RETRY_INTERVAL;
        }
    }

    static LogMessage describeFailure(String location, Exception error) {
        var advice = TlsSettingNames.caOnly(CA_SETTING)
                .advice(error)
                .map(". "::concat)
                .orElse("");
        return LogMessage.of("cannot load the keys for verifying signed tokens")
                .with("key", "incumbent.access.keys")
                .with("value", location)
                .append(": " + LogText.oneLine(String.valueOf(error.getMessage())) + advice);
    }

    private JwtConsumer createConsumer(List<JsonWebKey> keys) {
        var resolver = new JwksVerificationKeyResolver(keys);
        resolver.setDisambiguateWithVerifySignature(true); // If keys have no ID, try each of them.

        return new JwtConsumerBuilder()
                .setVerificationKeyResolver(resolver)
                // Only public-key algorithms are safe, because the key set is not secret.
                .setJwsAlgorithmConstraints(ConstraintType.BLOCK, "none", "HS256", "HS384", "HS512")
                .setExpectedIssuer(issuer)
                .setExpectedAudience(audience)
                .setRequireExpirationTime()
                .setRequireSubject()
                .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                .build();
    }
}
