package io.incumbent.webhook.intake.signature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.webhook.intake.signature.SignatureFormat.Encoding;
import io.incumbent.webhook.intake.signature.VerificationKey.AsymmetricKey;
import io.incumbent.webhook.intake.signature.VerificationKey.HmacKey;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Validates configured secrets and converts them to keys. The methods throw {@link ConfigurationException} if a secret
 * is malformed. The message refers to it by the {@code name} parameter, and never reveals a secret.
 */
public final class Secrets {

    private static final int MIN_LENGTH = 8;
    private static final String PUBLIC_KEY_PREFIX = "whpk_";
    private static final String PUBLIC_KEY_SIGNATURE_PREFIX = "v1a,";

    /** Polar's secrets look like unpadded Standard Webhooks secrets, but Polar can use the text itself as the key. */
    private static final Pattern POLAR_SECRET = Pattern.compile("whsec_[A-Za-z0-9]{43}");

    private Secrets() {}

    /** Validates secrets that are used verbatim, either for comparison or as signing keys. */
    public static List<String> validate(String name, List<String> secrets) {
        var requirements =
                "enter the secret exactly as the webhook provider displays it (at least " + MIN_LENGTH + " characters)";
        if (secrets.isEmpty()) {
            throw new ConfigurationException(name + " is empty: " + requirements);
        }
        for (int i = 0; i < secrets.size(); i++) {
            var stripped = secrets.get(i).strip();
            if (stripped.length() < MIN_LENGTH || !stripped.equals(secrets.get(i))) {
                throw new ConfigurationException(name + ", secret " + (i + 1) + " of " + secrets.size() + ": "
                        + requirements + ", without leading or trailing whitespace");
            }
        }
        return List.copyOf(secrets);
    }

    /** Converts a secret that is the text of an HMAC key or an encoded public key, depending on the algorithm. */
    static VerificationKey toKey(SignatureFormat format, String name, String secret) {
        return switch (format.algorithm()) {
            case SHA1, SHA256, SHA512 -> HmacKey.of(format, secret.getBytes(UTF_8));
            case ED25519 -> AsymmetricKey.ofEd25519(name, secret, Encoding.HEX, format.prefix(), format.encoding());
            case ECDSA -> AsymmetricKey.ofEcdsa(name, secret, format.prefix(), format.encoding());
        };
    }

    /**
     * Converts a secret in a format of the Standard Webhooks specification: {@code whsec_} and an HMAC key, or
     * {@code whpk_} and an Ed25519 public key. Supabase displays its secrets with the additional prefix {@code v1,}.
     */
    static VerificationKey toStandardKey(SignatureFormat format, String name, String secret) {
        if (secret.startsWith(PUBLIC_KEY_PREFIX)) {
            var text = secret.substring(PUBLIC_KEY_PREFIX.length());
            return AsymmetricKey.ofEd25519(name, text, Encoding.BASE64, PUBLIC_KEY_SIGNATURE_PREFIX, format.encoding());
        }
        return HmacKey.of(format, StandardWebhooks.decodeSecret(name, withoutVersion(secret)));
    }

    /** Like {@link #toStandardKey}, but also supports providers that use the text of the secret as the key. */
    static List<VerificationKey> toStandardOrTextKeys(SignatureFormat format, String name, String secret) {
        if (POLAR_SECRET.matcher(secret).matches()) {
            return List.of(toStandardKey(format, name, secret), toKey(format, name, secret)); // Either may be in use.
        }
        boolean standard = secret.startsWith(PUBLIC_KEY_PREFIX)
                || withoutVersion(secret).startsWith(StandardWebhooks.SECRET_PREFIX);
        return List.of(standard ? toStandardKey(format, name, secret) : toKey(format, name, secret));
    }

    private static String withoutVersion(String secret) {
        var prefix = StandardWebhooks.VERSION_PREFIX;
        return secret.startsWith(prefix) ? secret.substring(prefix.length()) : secret;
    }
}
