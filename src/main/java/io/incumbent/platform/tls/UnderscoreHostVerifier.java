package io.incumbent.platform.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Locale;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Matches a host name that contains an underscore against the DNS names in a certificate. The JDK rejects such a host
 * name regardless of the certificate. This class does not validate the certificate chain.
 */
public final class UnderscoreHostVerifier implements HostnameVerifier {

    /** The type of a DNS name in the subject alternative name extension (RFC 5280). */
    private static final Integer DNS_NAME = 2;

    public static boolean appliesTo(String host) {
        return host.contains("_");
    }

    @Override
    public boolean verify(String host, SSLSession session) {
        try {
            return appliesTo(host)
                    && session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    && matches(host, certificate);
        } catch (SSLPeerUnverifiedException | CertificateParsingException _) {
            return false;
        }
    }

    static boolean matches(String host, X509Certificate certificate) throws CertificateParsingException {
        var names = certificate.getSubjectAlternativeNames();
        return names != null
                && names.stream()
                        .filter(name -> DNS_NAME.equals(name.getFirst()))
                        .anyMatch(name -> matches(host, String.valueOf(name.get(1))));
    }

    /** A wildcard stands for exactly one label, and must be followed by at least two labels. */
    static boolean matches(String host, String certificateName) {
        var name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        var pattern = certificateName.toLowerCase(Locale.ROOT);
        var parent = name.substring(name.indexOf('.') + 1);
        return pattern.equals(name) || (parent.contains(".") && pattern.equals("*." + parent));
    }
}
