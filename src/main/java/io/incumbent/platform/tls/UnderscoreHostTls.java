package io.incumbent.platform.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.TrustOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Enables a Vert.x client to use TLS with a host whose name contains an underscore. For such a name, the JDK sends no
 * server name indication (SNI) and rejects every certificate.
 */
public final class UnderscoreHostTls extends JdkSSLEngineOptions {

    private final String host;

    private UnderscoreHostTls(String host) {
        this.host = host;
    }

    /**
     * Configures a client that connects only to the given host. Has no effect if the name has no underscore. TLS must
     * be enabled in the options, because Vert.x ignores this configuration if TLS is enabled only per request.
     */
    public static void configure(ClientOptionsBase options, String host) {
        if (UnderscoreHostVerifier.appliesTo(host)) {
            options.setSslEngineOptions(new UnderscoreHostTls(host.replaceFirst("\\.$", "")));
        }
    }

    @Override
    public JdkSSLEngineOptions copy() {
        return new UnderscoreHostTls(host).setUseWorkerThread(getUseWorkerThread());
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return new ContextFactory(host);
    }

    private static final class ContextFactory extends DefaultSslContextFactory {

        private final String host;
        private @Nullable TrustManagerFactory configuredTrust;

        ContextFactory(String host) {
            super(SslProvider.JDK, false);
            this.host = host;
        }

        @Override
        public SslContextFactory trustManagerFactory(TrustManagerFactory trust) {
            configuredTrust = trust;
            return this;
        }

        @Override
        public SslContext create() throws SSLException {
            try {
                var trust = configuredTrust == null
                        ? KeyStores.trustManagerOf(/* store= */ null)
                        : (X509ExtendedTrustManager) configuredTrust.getTrustManagers()[0];
                var manager = new UnderscoreHostTrustManager(trust, host);
                super.trustManagerFactory(TrustOptions.wrap(manager).getTrustManagerFactory(null));
            } catch (Exception e) {
                throw new SSLException(e);
            }
            return new DelegatingSslContext(super.create()) {
                @Override
                protected void initEngine(SSLEngine engine) {
                    indicateServerName(engine);
                }
            };
        }

        /**
         * Like the JDK, sends SNI only for a name that contains a dot. A name without one is typically a container that
         * has a single certificate, and a server that runs on the JDK would reject the underscore.
         */
        private void indicateServerName(SSLEngine engine) {
            if (host.contains(".")) {
                var parameters = engine.getSSLParameters();
                // SNIHostName rejects underscores, so this subclasses its abstract base class.
                parameters.setServerNames(
                        List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, host.getBytes(US_ASCII)) {}));
                engine.setSSLParameters(parameters);
            }
        }
    }
}
