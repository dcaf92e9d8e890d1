package io.incumbent.platform.tls;

import io.quarkus.tls.runtime.VertxCertificateHolder;
import io.quarkus.tls.runtime.config.TlsBucketConfig;
import io.vertx.core.Vertx;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.apache.commons.lang3.function.FailableSupplier;

/**
 * Makes a client pick up changes to the certificate and key files of a {@code quarkus.tls.*} configuration. Quarkus can
 * reload these files, but does not pass the result on to a client that already exists.
 */
public record RegistryTls(VertxCertificateHolder configuration, Vertx vertx) {

    private record Managers(X509TrustManager trust, Optional<X509ExtendedKeyManager> key) {}

    /** Replaces the certificates in options that Quarkus has already configured, and keeps all other settings. */
    public void applyTo(ClientOptionsBase options) throws IOException {
        var files = files(configuration.config());
        var cache = new FileCache<>(() -> files, this::load);
        var initialKey = cache.get().key();
        options.setTrustOptions(
                TrustOptions.wrap(new CurrentTrust(() -> cache.get().trust())));
        if (initialKey.isPresent()) {
            var initial = initialKey.get();
            var current =
                    new ForwardingKeyManager(initial, () -> cache.get().key().orElse(initial));
            options.setKeyCertOptions(KeyCertOptions.wrap(current));
        }
    }

    private static List<Path> files(TlsBucketConfig config) {
        var files = new ArrayList<Path>();
        config.trustStore().ifPresent(store -> {
            store.pem().ifPresent(pem -> {
                pem.certs().ifPresent(files::addAll);
                pem.certDirs().ifPresent(files::addAll);
            });
            store.p12().ifPresent(p12 -> files.add(p12.path()));
            store.jks().ifPresent(jks -> files.add(jks.path()));
        });
        config.keyStore().ifPresent(store -> {
            store.pem()
                    .ifPresent(pem -> pem.keyCerts()
                            .values()
                            .forEach(pair -> Collections.addAll(files, pair.cert(), pair.key())));
            store.p12().ifPresent(p12 -> files.add(p12.path()));
            store.jks().ifPresent(jks -> files.add(jks.path()));
        });
        return files;
    }

    private Managers load() throws IOException {
        try {
            configuration.reload();
            return new Managers(trustManager(), keyManager());
        } catch (Exception e) {
            throw new IOException("cannot load quarkus.tls." + configuration.getName() + ".*: " + e.getMessage(), e);
        }
    }

    private X509TrustManager trustManager() throws Exception {
        if (configuration.getTrustStoreOptions() == null) {
            return SystemCas.trustManager();
        }
        var factory = configuration.getTrustStoreOptions().getTrustManagerFactory(vertx);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    private Optional<X509ExtendedKeyManager> keyManager() throws Exception {
        if (configuration.getKeyStore() == null) {
            return Optional.empty();
        }
        var factory = configuration.getKeyStoreOptions().getKeyManagerFactory(vertx);
        var manager = (X509ExtendedKeyManager) factory.getKeyManagers()[0];
        for (var alias : Collections.list(configuration.getKeyStore().aliases())) {
            var key = manager.getPrivateKey(alias);
            if (key != null && !KeyStores.isPair(key, manager.getCertificateChain(alias)[0])) {
                throw new GeneralSecurityException("the private key does not belong to the certificate");
            }
        }
        return Optional.of(manager);
    }

    /**
     * Forwards to the current trust manager. As in Quarkus, this class implements only the basic interface, which makes
     * the JDK verify the host name itself.
     */
    private record CurrentTrust(FailableSupplier<X509TrustManager, IOException> current) implements X509TrustManager {

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            delegate().checkServerTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            delegate().checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return delegate().getAcceptedIssuers();
        }

        private X509TrustManager delegate() {
            try {
                return current.get();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
