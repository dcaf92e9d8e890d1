package io.incumbent.proxy;

import io.incumbent.election.AdvertisedAddress;
import io.incumbent.platform.config.InstanceIdentity;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;

/** Validates the proxy's settings early, because the election advertises its address before the proxy is created. */
@Singleton
public final class ProxyBeans {

    private static final Map<String, Integer> DEFAULT_PORTS = Map.of("quarkus.http", 8080, "quarkus.management", 9000);

    private final ProxyConfig proxy;
    private final Config config;
    private final InstanceIdentity identity;
    private final Optional<ProxySettings> settings;

    ProxyBeans(ProxyConfig proxy, Config config, InstanceIdentity identity) {
        this.proxy = proxy;
        this.config = config;
        this.identity = identity;
        this.settings = read(server ->
                config.getOptionalValue(server + ".host-enabled", Boolean.class).orElse(true));
    }

    /** Validates the settings for an instance with the given servers, such as {@code quarkus.http}. */
    public void validateFor(List<String> enabledServers) {
        var _ = read(enabledServers::contains);
    }

    private Optional<ProxySettings> read(Predicate<String> isEnabled) {
        var ownPorts = new HashMap<String, Integer>();
        DEFAULT_PORTS.forEach((server, defaultPort) -> {
            if (isEnabled.test(server)) {
                var key = server + ".port";
                ownPorts.put(key, config.getOptionalValue(key, Integer.class).orElse(defaultPort));
            }
        });
        return ProxySettings.of(proxy, ownPorts, identity.hostname());
    }

    Optional<ProxySettings> settings() {
        return settings;
    }

    @Produces
    @Singleton
    AdvertisedAddress address() {
        return new AdvertisedAddress(settings.map(it -> "http://" + it.advertised()));
    }
}
