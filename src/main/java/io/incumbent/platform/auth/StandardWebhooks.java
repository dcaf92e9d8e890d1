package io.incumbent.platform.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Implements the symmetric signatures of Standard Webhooks 1.0.0. A signature is {@code v1,} followed by the
 * base64-encoded HMAC-SHA256 of {@code id.timestamp.body}. To support secret rotation, a request is signed with every
 * secret, and is accepted if any signature matches. This class is thread-safe.
 *
 * @param keys one key per secret
 */
public record StandardWebhooks(List<Hmac> keys) {

    public static final String ID_HEADER = "webhook-id";
    public static final String TIMESTAMP_HEADER = "webhook-timestamp";
    public static final String SIGNATURE_HEADER = "webhook-signature";
    public static final String SECRET_PREFIX = "whsec_";
    public static final String VERSION_PREFIX = "v1,";

    private static final int MIN_SECRET_BYTES = 24;
    private static final int MAX_SECRET_BYTES = 64;

    /**
     * @param setting the name of the setting to report in an error
     * @throws ConfigurationException if there are no secrets or one is malformed. The message reveals no secret.
     */
    public static StandardWebhooks of(String setting, List<String> secrets) {
        return new StandardWebhooks(
                parseAll(setting, secrets, (name, secret) -> Hmac.of("SHA256", decodeSecret(name, secret))));
    }

    /**
     * @param parser receives the name under which to report an error, and the secret
     * @throws ConfigurationException if there are no secrets
     */
    public static <T> List<T> parseAll(String setting, List<String> secrets, BiFunction<String, String, T> parser) {
        if (secrets.isEmpty()) {
            throw new ConfigurationException(setting + " is empty: " + secretRequirements());
        }
        return IntStream.range(0, secrets.size())
                .mapToObj(i -> parser.apply(setting + ", secret " + (i + 1) + " of " + secrets.size(), secrets.get(i)))
                .toList();
    }

    /** Returns the value of the {@link #SIGNATURE_HEADER} header, which contains one signature per secret. */
    public String sign(String id, Instant timestamp, byte[] body) {
        var signedPrefix = (id + "." + timestamp.getEpochSecond() + ".").getBytes(US_ASCII);
        return keys.stream()
                .map(key -> key.compute(List.of(signedPrefix, body)))
                .map(signature -> VERSION_PREFIX + Base64.getEncoder().encodeToString(signature))
                .collect(Collectors.joining(" "));
    }

    /**
     * Returns the key that a {@code whsec_} secret encodes.
     *
     * @param name the name under which to report an error
     * @throws ConfigurationException if the secret is malformed. The message does not reveal it.
     */
    public static byte[] decodeSecret(String name, String secret) {
        if (!secret.strip().equals(secret)) {
            throw new ConfigurationException(name + ": remove the leading or trailing whitespace");
        }
        if (secret.startsWith(SECRET_PREFIX)) {
            try {
                var bytes = Base64.getDecoder().decode(secret.substring(SECRET_PREFIX.length()));
                if (bytes.length >= MIN_SECRET_BYTES && bytes.length <= MAX_SECRET_BYTES) {
                    return bytes;
                }
            } catch (IllegalArgumentException _) {
                // Reported below without the cause, because its message contains characters from the secret.
            }
        }
        throw new ConfigurationException(name + ": " + secretRequirements());
    }

    private static String secretRequirements() {
        return "a secret must be whsec_ followed by " + MIN_SECRET_BYTES + " to " + MAX_SECRET_BYTES
                + " base64-encoded bytes. Generate one with: echo whsec_$(openssl rand -base64 32)";
    }
}
