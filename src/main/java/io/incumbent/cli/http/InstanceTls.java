package io.incumbent.cli.http;

import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.platform.tls.TlsSettingNames;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Decides which certificates a command accepts from an instance. Returns no socket factory for plain HTTP. */
public final class InstanceTls {

    public static final String CA_FILE_OPTION = "--ca-file";

    private InstanceTls() {}

    /**
     * Verifies the instances against the CA file, or against the system's CAs if there is none.
     *
     * @throws ConfigurationException if the file cannot be used
     */
    public static Optional<SSLSocketFactory> verifying(List<URI> urls, Optional<Path> ca) {
        var files = TlsFiles.caOnly(CA_FILE_OPTION, ca);
        for (var url : urls) {
            if (!isHttps(url)) {
                files.unusedWarning("the connection to " + LogText.withoutCredentials(url.toString()))
                        .ifPresent(warning -> System.err.println("Warning: " + warning));
            }
        }
        if (urls.stream().noneMatch(InstanceTls::isHttps)) {
            return Optional.empty();
        }
        try {
            return Optional.of(files.load().sslContext().getSocketFactory());
        } catch (IOException e) {
            throw new ConfigurationException(e.getMessage(), e);
        }
    }

    /**
     * Accepts any certificate from an address of this host. The instance's certificate is issued for its public name,
     * not for 127.0.0.1, and the connection crosses no network. This is as safe as plain HTTP to the same address.
     */
    public static Optional<SSLSocketFactory> forLocalInstance(URI url) throws IOException {
        if (!isHttps(url) || !isOnThisHost(url)) {
            return verifying(List.of(url), Optional.empty());
        }
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new AcceptAnyCertificate()}, null);
            return Optional.of(context.getSocketFactory());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot initialize TLS: " + e, e);
        }
    }

    /** Returns the message of the failure, followed by the fix if it is a TLS failure. */
    public static String explain(Exception failure) {
        var advice = TlsSettingNames.caOnly(CA_FILE_OPTION).advice(failure);
        return failure.getMessage() + advice.map(". "::concat).orElse("");
    }

    private static boolean isHttps(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    public static boolean isOnThisHost(URI url) throws IOException {
        var address = InetAddress.getByName(url.toURL().getHost());
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    private static final class AcceptAnyCertificate extends X509ExtendedTrustManager {

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
