package io.incumbent.platform.tls;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.CipherSuiteFilter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextOption;
import io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

/**
 * Keeps Netty's OpenSSL provider, whose library is absent, out of the native image. Quarkus substitutes the factory of
 * client contexts for this purpose, but not the overload that Netty 4.1.136 added. This class reduces that overload to
 * its branch for the JDK provider.
 *
 * <p>Delete this class when upgrading to Quarkus 3.33.3.1 or later, which substitutes both overloads.
 */
@TargetClass(SslContext.class)
final class SslContextInNativeImage {

    private SslContextInNativeImage() {}

    @Substitute
    static SslContext newClientContextInternal(
            SslProvider provider,
            Provider contextProvider,
            X509Certificate[] trustedCertificates,
            TrustManagerFactory trustManagers,
            X509Certificate[] certificateChain,
            PrivateKey key,
            String keyPassword,
            KeyManagerFactory keyManagers,
            Iterable<String> ciphers,
            CipherSuiteFilter cipherFilter,
            ApplicationProtocolConfig alpn,
            String[] protocols,
            long sessionCacheSize,
            long sessionTimeout,
            boolean startTls,
            boolean enableOcsp,
            SecureRandom random,
            String keyStoreType,
            String endpointIdentificationAlgorithm,
            Map.Entry<SslContextOption<?>, Object>[] options)
            throws SSLException {
        if (enableOcsp) {
            throw new IllegalArgumentException("The JDK's TLS provider does not support OCSP.");
        }
        Object context = new JdkSslClientContext(
                contextProvider,
                trustedCertificates,
                trustManagers,
                certificateChain,
                key,
                keyPassword,
                keyManagers,
                ciphers,
                cipherFilter,
                alpn,
                protocols,
                sessionCacheSize,
                sessionTimeout,
                random,
                keyStoreType,
                endpointIdentificationAlgorithm,
                new ResumptionController());
        return (SslContext) context; // In the native image, the alias below stands for Netty's subclass.
    }

    @TargetClass(className = "io.netty.handler.ssl.JdkSslClientContext")
    static final class JdkSslClientContext {
        @Alias
        JdkSslClientContext(
                Provider contextProvider,
                X509Certificate[] trustedCertificates,
                TrustManagerFactory trustManagers,
                X509Certificate[] certificateChain,
                PrivateKey key,
                String keyPassword,
                KeyManagerFactory keyManagers,
                Iterable<String> ciphers,
                CipherSuiteFilter cipherFilter,
                ApplicationProtocolConfig alpn,
                String[] protocols,
                long sessionCacheSize,
                long sessionTimeout,
                SecureRandom random,
                String keyStoreType,
                String endpointIdentificationAlgorithm,
                ResumptionController resumptionController)
                throws SSLException {}
    }

    @TargetClass(className = "io.netty.handler.ssl.ResumptionController")
    static final class ResumptionController {
        @Alias
        ResumptionController() {}
    }
}
