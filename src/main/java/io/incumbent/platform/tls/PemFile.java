package io.incumbent.platform.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vertx.core.VertxException;
import io.vertx.core.net.impl.pkcs1.PrivateKeyParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A file with certificates, a private key, or both. Text outside the PEM blocks, such as a byte order mark, is ignored.
 *
 * <p>Vert.x decodes PKCS#1 and SEC1 keys. Its complete PEM loader is not used, because it rejects Ed25519 keys, and a
 * whole CA bundle if one certificate is damaged.
 */
final class PemFile {

    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1");

    private final String setting;
    private final Path path;
    private final String text;

    private PemFile(String setting, Path path, String text) {
        this.setting = setting;
        this.path = path;
        this.text = text;
    }

    /** Reads the file. Error messages refer to it by the name of the setting. */
    static PemFile read(String setting, Path path) throws IOException {
        try {
            // PEM blocks are ASCII. ISO 8859-1 accepts any bytes around them, such as the comments in a CA bundle.
            return new PemFile(setting, path, Files.readString(path, ISO_8859_1));
        } catch (IOException e) {
            throw new IOException(setting + " is " + path + ", but the file cannot be read (" + e + ")", e);
        }
    }

    /** Returns the certificates in file order. Fails if there is none, or if one is damaged. */
    List<X509Certificate> certificates() throws IOException {
        var certificates = validCertificates();
        int expected = text.split("-----BEGIN CERTIFICATE-----", -1).length - 1;
        if (expected == 0) {
            throw invalid("it must be a PEM file in ASCII or UTF-8 containing a CERTIFICATE block. Convert a DER file"
                    + " with: openssl x509 -inform der");
        }
        if (certificates.size() < expected) {
            throw invalid("it contains a CERTIFICATE block that is incomplete or damaged. Replace the file.");
        }
        return certificates;
    }

    /** Returns the certificates that can be decoded, and skips the others. */
    List<X509Certificate> validCertificates() {
        var certificates = new ArrayList<X509Certificate>();
        for (var block : blocks("CERTIFICATE")) {
            try {
                certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(decode(block))));
            } catch (CertificateException | IllegalArgumentException _) {
                // One unusable certificate in a system bundle must not disable the others.
            }
        }
        return certificates;
    }

    PrivateKey privateKey() throws IOException {
        try {
            var pkcs8 = blocks("PRIVATE KEY");
            if (!pkcs8.isEmpty()) {
                return fromPkcs8(new PKCS8EncodedKeySpec(decode(pkcs8.getFirst())));
            }
            var pkcs1 = blocks("RSA PRIVATE KEY");
            if (!pkcs1.isEmpty()) {
                return KeyFactory.getInstance("RSA")
                        .generatePrivate(PrivateKeyParser.getRSAKeySpec(decode(pkcs1.getFirst())));
            }
            var sec1 = blocks("EC PRIVATE KEY");
            if (!sec1.isEmpty()) {
                return KeyFactory.getInstance("EC")
                        .generatePrivate(PrivateKeyParser.getECKeySpec(decode(sec1.getFirst())));
            }
        } catch (GeneralSecurityException | VertxException | IllegalArgumentException e) {
            throw invalid("the private key is damaged, or is not an RSA, ECDSA or EdDSA key (" + e + ")");
        }
        throw invalid(
                text.contains("ENCRYPTED")
                        ? "the private key is encrypted. Decrypt it with: openssl pkey -in FILE -out NEW_FILE"
                        : "it must be a PEM file in ASCII or UTF-8 containing a PKCS#8, PKCS#1 or SEC1 private key");
    }

    private static PrivateKey fromPkcs8(PKCS8EncodedKeySpec encoded) throws GeneralSecurityException {
        for (var algorithm : List.of("EC", "RSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (InvalidKeySpecException _) {
                // The key uses a different algorithm, so try the next one.
            }
        }
        return KeyFactory.getInstance("EdDSA").generatePrivate(encoded);
    }

    private List<String> blocks(String type) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(1).equals(type))
                .map(block -> block.group(2))
                .toList();
    }

    private static byte[] decode(String block) {
        return Base64.getMimeDecoder().decode(block);
    }

    private IOException invalid(String problem) {
        return new IOException(setting + " is " + path + ", but " + problem);
    }
}
