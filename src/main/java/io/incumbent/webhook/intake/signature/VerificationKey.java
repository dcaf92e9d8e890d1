package io.incumbent.webhook.intake.signature;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.incumbent.platform.auth.Hmac;
import io.incumbent.webhook.intake.signature.SignatureFormat.Encoding;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** A key that can verify signatures. Implementations are thread-safe. */
interface VerificationKey {

    /**
     * Returns whether any of the signatures was made with this key.
     *
     * @param content the signed content, in parts
     * @param signatures the signatures of the request, including their prefixes
     */
    boolean verifies(List<byte[]> content, List<String> signatures);

    /** Returns whether this is a public key, with which verification is far slower than computing an HMAC. */
    default boolean isPublic() {
        return false;
    }

    /** A shared secret that verifies HMAC signatures. */
    record HmacKey(Hmac hmac, String prefix, Encoding encoding) implements VerificationKey {

        static HmacKey of(SignatureFormat format, byte[] secret) {
            return new HmacKey(Hmac.of(format.algorithm().name(), secret), format.prefix(), format.encoding());
        }

        @Override
        public boolean verifies(List<byte[]> content, List<String> signatures) {
            var expected = normalize(prefix + encoding.encode(hmac.compute(content)));
            for (var signature : signatures) {
                // The comparison takes constant time, to prevent timing attacks.
                if (MessageDigest.isEqual(expected, normalize(signature))) {
                    return true;
                }
            }
            return false;
        }

        private byte[] normalize(String signature) {
            return (encoding == Encoding.HEX ? signature.toLowerCase(Locale.ROOT) : signature).getBytes(US_ASCII);
        }
    }

    /**
     * The public key of a provider that uses asymmetric signatures. The factory methods throw
     * {@link ConfigurationException} if the key is invalid.
     *
     * @param prefix the prefix of each signature
     * @param encoding the encoding of each signature
     */
    record AsymmetricKey(PublicKey key, String algorithm, String prefix, Encoding encoding) implements VerificationKey {

        /** The fixed X.509 header that precedes a raw 32-byte Ed25519 public key. */
        private static final String ED25519_X509_HEADER = "302a300506032b6570032100";

        /** Parses a raw 32-byte Ed25519 key. */
        static AsymmetricKey ofEd25519(
                String setting, String text, Encoding keyEncoding, String prefix, Encoding encoding) {
            var key = parse(
                    setting,
                    "Ed25519",
                    () -> HexFormat.of()
                            .parseHex(ED25519_X509_HEADER + HexFormat.of().formatHex(keyEncoding.decode(text))));
            return new AsymmetricKey(key, "Ed25519", prefix, encoding);
        }

        /** Parses a base64-encoded X.509 ECDSA key. */
        static AsymmetricKey ofEcdsa(String setting, String text, String prefix, Encoding encoding) {
            var key = parse(setting, "EC", () -> Encoding.BASE64.decode(text));
            return new AsymmetricKey(key, "SHA256withECDSA", prefix, encoding);
        }

        private static PublicKey parse(String setting, String keyAlgorithm, Supplier<byte[]> x509) {
            try {
                return KeyFactory.getInstance(keyAlgorithm).generatePublic(new X509EncodedKeySpec(x509.get()));
            } catch (IllegalArgumentException | GeneralSecurityException e) {
                throw new ConfigurationException(
                        setting + ": expected an " + keyAlgorithm
                                + " public key, exactly as the webhook provider displays it",
                        e);
            }
        }

        @Override
        public boolean verifies(List<byte[]> content, List<String> signatures) {
            return signatures.stream()
                    .anyMatch(signature -> signature.startsWith(prefix) && isValid(content, signature));
        }

        private boolean isValid(List<byte[]> content, String signature) {
            try {
                var bytes = encoding.decode(signature.substring(prefix.length()));
                var verifier = Signature.getInstance(algorithm);
                verifier.initVerify(key);
                for (var part : content) {
                    verifier.update(part);
                }
                return verifier.verify(bytes);
            } catch (IllegalArgumentException | GeneralSecurityException e) {
                return false; // The value is not a well-formed signature.
            }
        }

        @Override
        public boolean isPublic() {
            return true;
        }
    }
}
