package io.incumbent.webhook.intake;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Adds a provider's credentials to a request. It uses only the JDK, so it shares no code with the verification.
 *
 * @param settings the source settings that a user of the provider has to configure
 */
record ProviderSigner(Map<String, String> settings, Consumer<Request> sign) {

    static final Instant NOW = Instant.parse("2026-12-23T08:00:00Z");
    static final String SECONDS = String.valueOf(NOW.getEpochSecond());
    static final String MILLIS = String.valueOf(NOW.toEpochMilli());
    static final String SECRET = "only-a-test-secret-0123456789";
    static final String URL = "https://hooks.example.com/signals/provider";

    /** A request that has not been sent yet. */
    static final class Request {
        final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        final Map<String, String> query = new HashMap<>();
        String body;

        Request(String body) {
            this.body = body;
        }
    }

    ProviderSigner withSetting(String name, String value) {
        var merged = new HashMap<>(settings);
        merged.put(name, value);
        return new ProviderSigner(merged, sign);
    }

    static ProviderSigner withSecret(Consumer<Request> sign) {
        return new ProviderSigner(Map.of("secret", SECRET), sign);
    }

    static ProviderSigner withSecretAndUrl(Consumer<Request> sign) {
        return withSecret(sign).withSetting("public-url", URL);
    }

    static ProviderSigner tokenInHeader(String header, String prefix) {
        return withSecret(request -> request.headers.put(header, prefix + SECRET));
    }

    static ProviderSigner tokenInQuery() {
        return withSecret(request -> request.query.put("access_token", SECRET));
    }

    static ProviderSigner tokenInBody() {
        return withSecret(request -> request.body = request.body.replace("$secret", SECRET));
    }

    static ProviderSigner hexOfBody(String hash, String header, String prefix) {
        return withSecret(request -> request.headers.put(header, prefix + hex(hash, request.body)));
    }

    static ProviderSigner base64OfBody(String header, String prefix) {
        return withSecret(request -> request.headers.put(header, prefix + base64("SHA256", request.body)));
    }

    static ProviderSigner stripeStyle(String header, String timestamp, String separator) {
        return withSecret(request -> request.headers.put(
                header, "t=" + timestamp + separator + "v1=" + hex("SHA256", timestamp + "." + request.body)));
    }

    static ProviderSigner slackStyle(String header, String timestampHeader) {
        return withSecret(request -> {
            request.headers.put(timestampHeader, SECONDS);
            request.headers.put(header, "v0=" + hex("SHA256", "v0:" + SECONDS + ":" + request.body));
        });
    }

    static ProviderSigner standardWebhooks() {
        return withSecret(request -> {
                    var signed = request.headers.get("webhook-id") + "." + SECONDS + "." + request.body;
                    request.headers.put("webhook-timestamp", SECONDS);
                    request.headers.put("webhook-signature", "v1," + base64("SHA256", signed));
                })
                .withSetting("secret", "whsec_" + Base64.getEncoder().encodeToString(SECRET.getBytes(UTF_8)));
    }

    static ProviderSigner discord() {
        var keys = newKeyPair("Ed25519", 255);
        var encoded = keys.getPublic().getEncoded();
        return new ProviderSigner(
                Map.of("secret", HexFormat.of().formatHex(encoded, encoded.length - 32, encoded.length)), request -> {
                    var signature = signature("Ed25519", keys, SECONDS + request.body);
                    request.headers.put("X-Signature-Timestamp", SECONDS);
                    request.headers.put("X-Signature-Ed25519", HexFormat.of().formatHex(signature));
                });
    }

    static ProviderSigner sendGrid() {
        var keys = newKeyPair("EC", 256);
        var encoder = Base64.getEncoder();
        return new ProviderSigner(
                Map.of("secret", encoder.encodeToString(keys.getPublic().getEncoded())), request -> {
                    var signature = signature("SHA256withECDSA", keys, SECONDS + request.body);
                    request.headers.put("X-Twilio-Email-Event-Webhook-Timestamp", SECONDS);
                    request.headers.put("X-Twilio-Email-Event-Webhook-Signature", encoder.encodeToString(signature));
                });
    }

    static String hex(String hash, String text) {
        return HexFormat.of().formatHex(hmac(hash, text));
    }

    static String base64(String hash, String text) {
        return Base64.getEncoder().encodeToString(hmac(hash, text));
    }

    private static byte[] hmac(String hash, String text) {
        try {
            var mac = Mac.getInstance("Hmac" + hash);
            mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static KeyPair newKeyPair(String algorithm, int bits) {
        try {
            var generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] signature(String algorithm, KeyPair keys, String text) {
        try {
            var signature = Signature.getInstance(algorithm);
            signature.initSign(keys.getPrivate());
            signature.update(text.getBytes(UTF_8));
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
