package io.incumbent.platform.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.commons.lang3.function.FailableSupplier;

/** Forwards each check to the trust manager that is current at that time. */
class ForwardingTrustManager extends X509ExtendedTrustManager {

    private final FailableSupplier<X509ExtendedTrustManager, IOException> current;

    ForwardingTrustManager(FailableSupplier<X509ExtendedTrustManager, IOException> current) {
        this.current = current;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        delegate().checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        delegate().checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate().checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        delegate().checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        delegate().checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate().checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        try {
            return delegate().getAcceptedIssuers();
        } catch (CertificateException _) {
            return new X509Certificate[0]; // The check that follows reports the failure.
        }
    }

    private X509ExtendedTrustManager delegate() throws CertificateException {
        try {
            return current.get();
        } catch (IOException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }
}
