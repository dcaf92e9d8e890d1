package io.incumbent.election.redis.client;

import io.incumbent.platform.logging.Log;
import io.vertx.core.net.NetClientOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Warns about TLS settings of the Redis client that have no effect, or that another setting weakens.
 *
 * @param addresses the addresses that the client uses
 * @param hasNamedConfig whether {@code quarkus.redis.tls-configuration-name} is set
 */
record RedisTlsWarnings(List<String> addresses, RedisConfig config, boolean hasNamedConfig) {

    private static final Log LOG = Log.of(RedisTlsWarnings.class);

    private static final String NAMED_KEY = "quarkus.redis.tls-configuration-name";

    /** Matches the parameters with which other clients, such as redis-py, configure TLS. */
    private static final Pattern TLS_PARAMETER = Pattern.compile("(?i)[?&](ssl|tls)\\w*=");

    /** Matches the files of a trust store. The key of an environment variable may have dots in place of hyphens. */
    private static final Pattern TRUST_STORE =
            Pattern.compile("(quarkus\\.tls\\.(?:.+\\.)?)trust[.-]store\\.(?:pem\\.cert|(?:p12|jks)\\.path)");

    /** Warns about TLS parameters in an address, and about a plaintext address although a setting asks for TLS. */
    void checkAddresses() {
        if (addresses.stream().anyMatch(TLS_PARAMETER.asPredicate())) {
            LOG.warn("TLS parameters in incumbent.redis.hosts are ignored. Use a rediss:// address, incumbent.redis.ca"
                    + " and incumbent.redis.verify-hostname instead.");
        }
        var tlsSettings = new ArrayList<String>();
        if (hasNamedConfig) {
            tlsSettings.add(NAMED_KEY);
        }
        if (config.verifyHostname().orElse(false)) {
            tlsSettings.add("incumbent.redis.verify-hostname");
        }
        // quarkus.redis.hosts overrides incumbent.redis.hosts, so the client's addresses can differ from these hosts.
        boolean allHostsUseTls = config.hosts().stream().allMatch(host -> host.startsWith("rediss:"));
        if (allHostsUseTls) {
            tlsSettings.add("rediss:// in incumbent.redis.hosts");
        }
        if (!tlsSettings.isEmpty() && addresses.stream().anyMatch(address -> address.startsWith("redis:"))) {
            var source = allHostsUseTls ? "quarkus.redis.hosts" : "incumbent.redis.hosts";
            LOG.warn("a redis:// address in %s does not use TLS, despite %s. Change it to rediss://."
                    .formatted(source, String.join(" and ", tlsSettings)));
        }
    }

    /** Warns if the final options accept any certificate. */
    void checkTrustAll(NetClientOptions options) {
        if (usesTls() && options.isTrustAll()) {
            LOG.warn("a trust-all setting in quarkus.tls accepts any Redis certificate"
                    + (config.verifyHostname().orElse(false) ? ", despite incumbent.redis.verify-hostname" : "")
                    + ". Remove it, and set a CA if the server has a private one.");
        }
    }

    /** Warns about Quarkus trust stores that the Redis client ignores. Call this if no CA is set for Redis. */
    void checkUnusedCas(Iterable<String> settingNames) {
        var stores = new TreeSet<String>();
        for (var setting : settingNames) {
            var store = TRUST_STORE.matcher(setting);
            if (store.lookingAt()) {
                stores.add(store.group(1) + "trust-store");
            }
        }
        if (usesTls() && !stores.isEmpty()) {
            var fix = hasNamedConfig
                    ? "move it into the configuration that " + NAMED_KEY + " selects"
                    : "set incumbent.redis.ca to it";
            LOG.warn("the Redis client does not use the CA in %s. If that CA is meant for Redis, %s."
                    .formatted(String.join(" or ", stores), fix));
        }
    }

    private boolean usesTls() {
        return addresses.stream().anyMatch(address -> address.startsWith("rediss:"));
    }
}
