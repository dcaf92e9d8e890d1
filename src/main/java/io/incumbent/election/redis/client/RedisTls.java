package io.incumbent.election.redis.client;

import io.incumbent.platform.config.ConfigKeys;
import io.incumbent.platform.tls.RegistryTls;
import io.incumbent.platform.tls.ReloadingTls;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.platform.tls.TlsSettingNames;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.runtime.VertxCertificateHolder;
import io.vertx.core.Vertx;
import io.vertx.redis.client.RedisOptions;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Configures the certificates of the Redis client. The files are checked during each handshake, so a rotation neither
 * replaces the client nor disturbs the open connections that renew the lease.
 */
final class RedisTls {

    static final TlsSettingNames SETTINGS = TlsSettingNames.withPrefix("incumbent.redis");

    /** The key of an environment variable may have dots in place of hyphens. */
    private static final Pattern UNSUPPORTED = Pattern.compile("quarkus\\.redis\\.tls\\.(?!configuration).*");

    private RedisTls() {}

    /** Rejects {@code quarkus.redis.tls.*}. Quarkus applies these settings only in part, and does not reload files. */
    static void rejectUnsupportedSettings(Config settings) {
        for (var name : settings.getPropertyNames()) {
            if (UNSUPPORTED.matcher(name).matches() && ConfigKeys.isSetByUser(settings.getConfigValue(name))) {
                throw new ConfigurationException(name + " is not supported. Use a rediss:// address, and"
                        + " incumbent.redis.ca, incumbent.redis.certificate and incumbent.redis.key.");
            }
        }
    }

    /**
     * Completes the options that Quarkus has built, and warns about each security setting that has no effect.
     *
     * @param named the configuration that {@code quarkus.redis.tls-configuration-name} selects
     * @throws ConfigurationException if the settings conflict or a file cannot be used
     */
    static void configure(RedisOptions client, RedisConfig config, Optional<TlsConfiguration> named, Vertx vertx) {
        var options = client.getNetClientOptions();
        var files = new TlsFiles(SETTINGS, config.ca(), config.certificate(), config.key());
        boolean hasQuarkusCa = options.getTrustOptions() != null;
        var warnings = new RedisTlsWarnings(client.getEndpoints(), config, named.isPresent());
        // In order of precedence: Incumbent's files, a named configuration, and the defaults.
        try {
            if (!files.paths().isEmpty()) {
                requireNoConflict(client, named);
                new ReloadingTls(files).live().applyTo(options);
                options.setTrustAll(false);
            } else if (named.orElse(null) instanceof VertxCertificateHolder holder) {
                rejectNumberedKeyVariables(holder);
                new RegistryTls(holder, vertx).applyTo(options);
            } else if (!hasQuarkusCa && options.isSsl() && !options.isTrustAll()) {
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
        if (named.isPresent()) {
            throw new ConfigurationException(
                    settings + " cannot be combined with quarkus.redis.tls-configuration-name. Remove that setting.");
        }
        if (!client.getEndpoints().stream().allMatch(address -> address.startsWith("rediss:"))) {
            throw new ConfigurationException(settings + " require TLS, but an address in incumbent.redis.hosts or"
                    + " quarkus.redis.hosts does not start with rediss://. Change the address.");
        }
    }

    /** Quarkus reads a number in a variable name as a list index, and then ignores the variable. */
    private static void rejectNumberedKeyVariables(VertxCertificateHolder configuration) {
        var name = configuration.getName().toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
        for (var variable : ConfigProvider.getConfig().getPropertyNames()) {
            if (configuration.getKeyStore() == null
                    && variable.matches("QUARKUS_TLS_" + name + "_KEY_STORE_PEM_\\d+_(CERT|KEY)")) {
                throw new ConfigurationException("Quarkus ignores " + variable + " because of the number in its name."
                        + " Replace the number with a word, as in QUARKUS_TLS_" + name + "_KEY_STORE_PEM_CLIENT_CERT"
                        + " and QUARKUS_TLS_" + name + "_KEY_STORE_PEM_CLIENT_KEY.");
            }
        }
    }
}
