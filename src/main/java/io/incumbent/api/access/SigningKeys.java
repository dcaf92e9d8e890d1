package io.incumbent.api.access;

import io.incumbent.platform.config.TextFile;
import io.incumbent.platform.tls.TlsMaterial;
import io.incumbent.platform.tls.UnderscoreHostVerifier;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.jose4j.http.Get;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;

/** Loads the public keys of an OpenID Connect provider or of Kubernetes from a JSON Web Key Set (JWKS). */
@Singleton
class SigningKeys {

    /** Caps the issuer's {@code max-age}, so that a revoked key is not accepted for long. */
    static final Duration MAX_CACHE_TIME = Duration.ofMinutes(5);

    private static final Duration MIN_CACHE_TIME = Duration.ofSeconds(5);

    /** If {@code max-age} is missing or has more than three digits, {@link #MAX_CACHE_TIME} applies. */
    private static final Pattern MAX_AGE = Pattern.compile("max-age=(\\d{1,3})\\b");

    /** A set of keys, and how long it may be used before it is reloaded. */
    record KeySet(List<JsonWebKey> keys, Duration cacheTime) {}

    /** Loads the key set from an HTTP(S) URL or a file. */
    @Timeout(value = 5, unit = ChronoUnit.SECONDS)
    @Retry(delay = 500, maxDuration = 10, durationUnit = ChronoUnit.SECONDS)
    KeySet fetch(String location, TlsMaterial tls) throws IOException, JoseException {
        if (!location.startsWith("http")) {
            return new KeySet(new JsonWebKeySet(TextFile.read(Path.of(location))).getJsonWebKeys(), MAX_CACHE_TIME);
        }

        var client = new Get();
        client.setRetries(0);
        if (location.startsWith("https")) {
            client.setSslSocketFactory(tls.sslContext().getSocketFactory());
        }
        boolean hostHasUnderscore = location.matches("https://[^/?#]*_.*");
        if (hostHasUnderscore) {
            client.setHostnameVerifier(new UnderscoreHostVerifier());
        }
        var response = client.get(location);

        var maxAge = MAX_AGE.matcher(String.valueOf(response.getHeaderValues("Cache-Control")));
        long seconds = maxAge.find() ? Long.parseLong(maxAge.group(1)) : Long.MAX_VALUE;
        var cacheTime = Duration.ofSeconds(Math.clamp(seconds, MIN_CACHE_TIME.toSeconds(), MAX_CACHE_TIME.toSeconds()));
        return new KeySet(new JsonWebKeySet(response.getBody()).getJsonWebKeys(), cacheTime);
    }
}
