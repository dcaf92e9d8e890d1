package io.incumbent.platform.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Lets the JDK validate a server's certificate chain, but checks the host name with {@link UnderscoreHostVerifier}. It
 * is for clients that use an {@link SSLEngine}.
 */
final class UnderscoreHostTrustManager extends ForwardingTrustManager {

    private final String host;

    UnderscoreHostTrustManager(X509ExtendedTrustManager delegate, String host) {
        super(() -> delegate);
        this.host = host;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        // This disables the JDK's host name check. It is done here so that the replacement below is certain to run.
        var parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("");
        engine.setSSLParameters(parameters);
        super.checkServerTrusted(chain, authType, engine);
        if (!UnderscoreHostVerifier.matches(host, chain[0])) {
            throw new CertificateException("No subject alternative DNS name matching " + host + " found.");
        }
    }
}
