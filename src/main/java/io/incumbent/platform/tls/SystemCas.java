package io.incumbent.platform.tls;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The CAs that are trusted when no CA file is configured. They come from the JVM, the operating system,
 * {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR}. With only the JVM's CAs, the native binary would be limited to the
 * CAs of the machine that built it.
 */
final class SystemCas {

    private static final Log LOG = Log.of(SystemCas.class);

    /** The bundles of Debian, Red Hat, SUSE, and Alpine or macOS. Only the first one that exists is used. */
    private static final List<String> BUNDLES = List.of(
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/ssl/cert.pem");

    private SystemCas() {}

    /** Returns a trust manager that loads the CAs at its first handshake, and again after they change. */
    static X509ExtendedTrustManager trustManager() {
        return trustManager(System.getenv());
    }

    static X509ExtendedTrustManager trustManager(Map<String, String> environment) {
        var cache = new FileCache<>(() -> locations(environment), () -> load(environment));
        return new ForwardingTrustManager(cache::get);
    }

    private static List<Path> locations(Map<String, String> environment) {
        // A trust store that the user chose for the JVM may be meant to exclude the public CAs.
        if (System.getProperty("javax.net.ssl.trustStore") != null) {
            return List.of();
        }
        var configured = Stream.concat(
                Stream.of(environment.getOrDefault("SSL_CERT_FILE", "")),
                Stream.of(environment.getOrDefault("SSL_CERT_DIR", "").split(":")));
        return Stream.concat(
                        BUNDLES.stream().map(Path::of).filter(Files::exists).limit(1),
                        configured.filter(name -> !name.isEmpty()).map(Path::of))
                .toList();
    }

    private static X509ExtendedTrustManager load(Map<String, String> environment) throws IOException {
        try {
            var jvm = KeyStores.trustManagerOf(/* store= */ null);
            var cas = new LinkedHashSet<>(List.of(jvm.getAcceptedIssuers()));
            locations(environment).forEach(location -> cas.addAll(read(location)));
            return KeyStores.trustManager(cas);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot load the system's CA certificates: " + e, e);
        }
    }

    private static List<X509Certificate> read(Path location) {
        var certificates = new ArrayList<X509Certificate>();
        try (var files = Files.isDirectory(location)
                ? Files.list(location).filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
                : Stream.of(location)) {
            for (var file : files.toList()) {
                certificates.addAll(PemFile.read("a CA location", file).validCertificates());
            }
        } catch (IOException e) {
            LOG.warn(LogMessage.of("cannot read system CA certificates; check SSL_CERT_FILE and SSL_CERT_DIR")
                    .with("error", e.getMessage()));
        }
        return certificates;
    }
}
