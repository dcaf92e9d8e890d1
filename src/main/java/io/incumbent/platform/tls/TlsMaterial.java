package io.incumbent.platform.tls;

import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.util.Collection;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** The loaded certificates of one TLS client. It has a key manager if a client certificate is configured. */
public record TlsMaterial(X509ExtendedTrustManager trustManager, Optional<X509ExtendedKeyManager> keyManager) {

    /** Returns the material of a client that trusts only the given CAs and presents no certificate. */
    public static TlsMaterial trusting(Collection<? extends Certificate> cas)
            throws GeneralSecurityException, IOException {
        return new TlsMaterial(KeyStores.trustManager(cas), Optional.empty());
    }

    /** Configures a Vert.x client. This does not enable TLS or host name verification. */
    public void applyTo(ClientOptionsBase options) {
        options.setTrustOptions(TrustOptions.wrap(trustManager));
        keyManager.map(KeyCertOptions::wrap).ifPresent(options::setKeyCertOptions);
    }

    /** Creates a context for a client that uses the JDK's sockets. */
    public SSLContext sslContext() throws IOException {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(keyManager.stream().toArray(KeyManager[]::new), new TrustManager[] {trustManager}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot initialize TLS: " + e, e);
        }
    }
}
