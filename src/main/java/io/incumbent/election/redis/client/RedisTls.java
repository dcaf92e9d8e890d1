package io.incumbent.election.redis.client;

import io.incumbent.platform.tls.RegistryTls;
import io.incumbent.platform.tls.ReloadingTls;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.platform.tls.TlsSettingNames;
import io.quarkus.redis.runtime.client.config.TlsConfig;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.runtime.VertxCertificateHolder;
import io.vertx.core.Vertx;
import io.vertx.redis.client.RedisOptions;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Configures the certificates of the Redis client. The files are checked during each handshake, so a rotation neither
 * replaces the client nor disturbs the open connections that renew the lease.
 */
final class RedisTls {

    static final TlsSettingNames SETTINGS = TlsSettingNames.withPrefix("incumbent.redis");

    private RedisTls() {}

    /**
     * Completes the options that Quarkus has built, and warns about each security setting that has no effect.
     *
     * @param legacy the {@code quarkus.redis.tls.*} settings
     * @param named the configuration that {@code quarkus.redis.tls-configuration-name} selects
     * @throws ConfigurationException if the settings conflict or a file cannot be used
     */
    static void configure(
            RedisOptions client, RedisConfig config, TlsConfig legacy, Optional<TlsConfiguration> named, Vertx vertx) {
        var options = client.getNetClientOptions();
        var files = new TlsFiles(SETTINGS, config.ca(), config.certificate(), config.key());
        boolean hasQuarkusCa = options.getTrustOptions() != null;
        var warnings = new RedisTlsWarnings(client.getEndpoints(), config, legacy, named.isPresent());
        warnings.checkLegacyFiles(options);
        // In order of precedence: Incumbent's files, a named configuration, a CA from Quarkus, and the defaults.
        try {
            if (!files.paths().isEmpty()) {
                requireNoConflict(client, named);
                new ReloadingTls(files).live().applyTo(options);
                options.setTrustAll(false);
            } else if (named.orElse(null) instanceof VertxCertificateHolder holder) {
                rejectNumberedKeyVariables(holder);
                new RegistryTls(holder, vertx).applyTo(options);
            } else if (hasQuarkusCa) {
                options.setTrustAll(false); // Vert.x would otherwise ignore the CA.
            } else if (options.isSsl() && !options.isTrustAll()) {
                files.load().applyTo(options); // No files are set, so this loads only the system's CAs.
            }
        } catch (IOException e) {
            throw new ConfigurationException(e.getMessage(), e);
        }
        // This replaces the algorithm from Quarkus, whose default is none. A name in an unverified certificate proves
        // nothing, so trust-all needs no second setting.
        boolean verifyHostname = config.verifyHostname().orElse(!options.isTrustAll());
        options.setHostnameVerificationAlgorithm(verifyHostname ? "HTTPS" : "");
        warnings.checkAddresses();
        warnings.checkTrustAll(options);
        if (config.ca().isEmpty() && !hasQuarkusCa) {
            warnings.checkUnusedCas(ConfigProvider.getConfig().getPropertyNames());
        }
    }

    private static void requireNoConflict(RedisOptions client, Optional<TlsConfiguration> named) {
        var settings = "incumbent.redis.ca, incumbent.redis.certificate and incumbent.redis.key";
        var options = client.getNetClientOptions();
        if (named.isPresent() || options.getTrustOptions() != null || options.getKeyCertOptions() != null) {
            throw new ConfigurationException(settings + " cannot be combined with quarkus.redis.tls-configuration-name"
                    + " or with certificates in quarkus.redis.tls.*. Remove the Quarkus settings.");
        }
        if (!client.getEndpoints().stream().allMatch(address -> address.startsWith("rediss:"))) {
            throw new ConfigurationException(settings + " require TLS, but an address in incumbent.redis.hosts or"
                    + " quarkus.redis.hosts does not start with rediss://. Change the address.");
        }
    }

    /** Quarkus reads a number in a variable name as a list index, and then ignores the variable. */
    private static void rejectNumberedKeyVariables(VertxCertificateHolder configuration) {
        var name = configuration.getName().toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
        for (var variable : System.getenv().keySet()) {
            if (configuration.getKeyStore() == null
                    && variable.matches("QUARKUS_TLS_" + name + "_KEY_STORE_PEM_\\d+_(CERT|KEY)")) {
                throw new ConfigurationException("Quarkus ignores " + variable + " because of the number in its name."
                        + " Replace the number with a word, as in QUARKUS_TLS_" + name + "_KEY_STORE_PEM_CLIENT_CERT"
                        + " and QUARKUS_TLS_" + name + "_KEY_STORE_PEM_CLIENT_KEY.");
            }
        }
    }
}
