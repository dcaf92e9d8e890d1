package io.incumbent.platform.tls;

import io.incumbent.platform.logging.Causes;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import java.util.regex.Pattern;

/** The names under which a user configures the TLS files of one client. Error messages and advice refer to them. */
public record TlsSettingNames(String ca, String certificate, String key) {

    private static final Pattern WRONG_HOST = Pattern.compile("No subject alternative|No name matching");
    private static final Pattern NO_COMMON_PROTOCOL = Pattern.compile("protocol_version|not accepted by client");

    /** Returns the names {@code PREFIX.ca}, {@code PREFIX.certificate} and {@code PREFIX.key}. */
    public static TlsSettingNames withPrefix(String prefix) {
        return new TlsSettingNames(prefix + ".ca", prefix + ".certificate", prefix + ".key");
    }

    /** Returns the names for a client that never presents a certificate. */
    public static TlsSettingNames caOnly(String ca) {
        return new TlsSettingNames(ca, "", "");
    }

    /** Returns how to fix a failed handshake, as full sentences, or empty if the failure is not a known TLS problem. */
    public Optional<String> advice(Throwable failure) {
        if (hasCause(failure, CertificateExpiredException.class)
                || hasCause(failure, CertificateNotYetValidException.class)) {
            return Optional.of("The server's certificate has expired or is not valid yet. Renew the certificate, or"
                    + " correct the clock of this host.");
        }
        if (hasCause(failure, CertPathBuilderException.class) || hasCause(failure, CertPathValidatorException.class)) {
            return Optional.of("Set " + ca + " to a PEM file containing the CA that issued the server's certificate.");
        }
        if (isWrongHost(failure)) {
            return Optional.of("Use a host name that the server's certificate lists, or reissue the certificate for"
                    + " this host name.");
        }
        if (hasMessage(failure, NO_COMMON_PROTOCOL)) {
            return Optional.of("Enable TLS 1.2 or TLS 1.3 on the server.");
        }
        // A server that requires a client certificate sends an alert if the certificate is missing or invalid.
        if (Causes.anyMatch(failure, cause -> Causes.message(cause).contains("fatal alert"))) {
            return Optional.of(
                    certificate.isEmpty()
                            ? "Check that the server does not require a client certificate."
                            : "If the server requires a client certificate, check " + certificate + " and " + key
                                    + ". The certificate must be unexpired and issued by a CA that the server trusts.");
        }
        return Optional.empty();
    }

    /** Returns whether the handshake failed because the server's certificate does not list the host. */
    public static boolean isWrongHost(Throwable failure) {
        return hasMessage(failure, WRONG_HOST);
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return Causes.anyMatch(failure, type::isInstance);
    }

    private static boolean hasMessage(Throwable failure, Pattern pattern) {
        return Causes.anyMatch(
                failure, cause -> pattern.matcher(Causes.message(cause)).find());
    }
}
