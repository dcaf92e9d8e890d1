package io.incumbent.proxy;

import io.incumbent.election.AdvertisedAddress;
import io.incumbent.platform.config.InstanceIdentity;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** Validates the proxy's settings early, because the election advertises its address before the proxy is created. */
@Singleton
final class ProxyBeans {

    private final Optional<ProxySettings> settings;

    ProxyBeans(ProxyConfig proxy, Config config, InstanceIdentity identity) {
        var ownPorts = new HashMap<String, Integer>();
        Map.of("quarkus.http", 8080, "quarkus.management", 9000).forEach((server, defaultPort) -> {
            if (config.getOptionalValue(server + ".host-enabled", Boolean.class).orElse(true)) {
                var key = server + ".port";
                ownPorts.put(key, config.getOptionalValue(key, Integer.class).orElse(defaultPort));
            }
        });
        this.settings = ProxySettings.of(proxy, ownPorts, identity.hostname());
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
