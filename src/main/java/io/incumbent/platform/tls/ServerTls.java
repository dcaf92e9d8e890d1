package io.incumbent.platform.tls;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.TextFile;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.vertx.http.runtime.CertificateConfig;
import io.quarkus.vertx.http.runtime.VertxHttpConfig;
import io.quarkus.vertx.http.runtime.VertxHttpConfig.InsecureRequests;
import io.quarkus.vertx.http.runtime.management.ManagementConfig;
import io.quarkus.vertx.http.runtime.options.TlsUtils;
import io.smallrye.config.SmallRyeConfig;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Loads the certificates of the HTTP servers as Quarkus does. Quarkus loads them only when it starts to listen, which
 * {@code incumbent check} never does, and its errors do not name the setting.
 */
@Singleton
public class ServerTls {

    private static final Duration MIN_RELOAD_PERIOD = Duration.ofSeconds(30);

    private final SmallRyeConfig config;
    private final TlsConfigurationRegistry registry;
    private final Vertx vertx;

    ServerTls(SmallRyeConfig config, TlsConfigurationRegistry registry, Vertx vertx) {
        this.config = config;
        this.registry = registry;
        this.vertx = vertx;
    }

    /**
     * Returns whether the HTTP API has a certificate.
     *
     * @throws ConfigurationException if the TLS settings would prevent the server from starting
     */
    public boolean loadForApi() {
        var http = config.getConfigMapping(VertxHttpConfig.class);
        boolean hasCertificate =
                load("quarkus.http", http.tlsConfigurationName(), http.ssl().certificate());
        if (!hasCertificate && http.insecureRequests().orElse(InsecureRequests.ENABLED) != InsecureRequests.ENABLED) {
            throw new ConfigurationException("quarkus.http.insecure-requests requires HTTPS, but there is no"
                    + " certificate. Set quarkus.http.ssl.certificate.files and"
                    + " quarkus.http.ssl.certificate.key-files.");
        }
        if (hasCertificate && http.sslPort() > 0) {
            requireOtherPort("quarkus.management.port", http.sslPort());
            requireOtherPort("incumbent.proxy.port", http.sslPort());
            if (http.insecureRequests().orElse(InsecureRequests.ENABLED) != InsecureRequests.DISABLED) {
                requireOtherPort("quarkus.http.port", http.sslPort());
            }
        }
        return hasCertificate;
    }

    private void requireOtherPort(String key, int httpsPort) {
        if (config.getOptionalValue(key, Integer.class).orElse(0) == httpsPort) {
            throw new ConfigurationException(
                    "quarkus.http.ssl-port and " + key + " are both " + httpsPort + ". Use two different ports.");
        }
    }

    /** Like {@link #loadForApi}, for the management interface. */
    public boolean loadForManagement() {
        var management = config.getConfigMapping(ManagementConfig.class);
        return load(
                "quarkus.management",
                management.tlsConfigurationName(),
                management.ssl().certificate());
    }

    private boolean load(String server, Optional<String> name, CertificateConfig certificate) {
        var configuration = name.isPresent() ? registry.get(name.get()) : registry.getDefault();
        if (name.isPresent() && configuration.isEmpty()) {
            throw new ConfigurationException(
                    "%s.tls-configuration-name is %s, but there are no quarkus.tls.%<s.* settings. Correct the name."
                            .formatted(server, name.get()));
        }
        // A certificate in the TLS registry (quarkus.tls.*) takes precedence, and Quarkus has already loaded it. The
        // server's own certificate settings apply only if the server does not name a configuration in the registry.
        boolean inRegistry =
                configuration.map(TlsConfiguration::getKeyStoreOptions).isPresent();
        var prefix = server + ".ssl.certificate";
        boolean hasCertificate = inRegistry || (name.isEmpty() && loadFiles(prefix, certificate));
        var reloadPeriod = certificate.reloadPeriod();
        if (hasCertificate && reloadPeriod.isPresent()) {
            ConfigRules.requireAtLeast(
                    prefix + ".reload-period", reloadPeriod.get(), MIN_RELOAD_PERIOD, Duration.ofMinutes(1));
        }
        return hasCertificate;
    }

    @SuppressWarnings("deprecation") // Quarkus still reads key-store-key-password.
    private boolean loadFiles(String prefix, CertificateConfig certificate) {
        try {
            // The trust store is loaded only to detect errors in its settings.
            var _ = TlsUtils.computeTrustOptions(certificate, certificate.trustStorePassword());
            var keys = TlsUtils.computeKeyStoreOptions(
                    certificate,
                    certificate.keyStorePassword(),
                    certificate.keyStoreAliasPassword().or(certificate::keyStoreKeyPassword));
            return keys != null && keys.getKeyManagerFactory(vertx) != null;
        } catch (Exception e) {
            var cause = e instanceof FileSystemException file
                    ? file.getFile() + ": " + TextFile.describe(file)
                    : e.getMessage() + describeFiles(certificate);
            throw new ConfigurationException(
                    ("cannot use the certificate in %s.* (%s). Set %1$s.files and %1$s.key-files to readable PEM files"
                                    + " in UTF-8, or correct the key store settings.")
                            .formatted(prefix, cause),
                    e);
        }
    }

    private static String describeFiles(CertificateConfig certificate) {
        var files = Stream.of(certificate.files(), certificate.keyFiles())
                .flatMap(paths -> paths.orElse(List.of()).stream())
                .toList();
        return files.isEmpty() ? "" : "; files: " + files;
    }
}
