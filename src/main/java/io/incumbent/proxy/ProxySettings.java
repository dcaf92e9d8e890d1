package io.incumbent.proxy;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.network.ServerAddress;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The validated settings of the proxy.
 *
 * @param listener where the proxy listens
 * @param target where this instance's application listens
 * @param advertised where the other instances reach the proxy
 */
record ProxySettings(ServerAddress listener, ServerAddress target, ServerAddress advertised, Duration waitTimeout) {

    private static final int MAX_PORT = 65_535;

    /**
     * Returns the settings, or empty if the proxy is disabled.
     *
     * @param ownPorts the other ports that this instance listens on, by the name of their setting
     */
    static Optional<ProxySettings> of(ProxyConfig config, Map<String, Integer> ownPorts, String hostname) {
        if (config.port().isPresent() != config.target().isPresent()) {
            throw new ConfigurationException("only one of incumbent.proxy.port and incumbent.proxy.target is set."
                    + " Set both to enable the proxy, for example to 8081 and http://localhost:3000, or remove both.");
        }
        if (config.port().isEmpty()) {
            return Optional.empty();
        }
        int port = config.port().getAsInt();
        ConfigRules.requireBetween("incumbent.proxy.port", port, 1, MAX_PORT, 8081);
        ConfigRules.requireBetween(
                "incumbent.proxy.wait-timeout",
                config.waitTimeout(),
                Duration.ZERO,
                Duration.ofHours(1),
                Duration.ofSeconds(30));
        var listener = new ServerAddress(config.host(), port);
        var target = parseUrl(withoutIpv4Brackets(config.target().orElseThrow().strip()))
                .orElseThrow(
                        () -> new ConfigurationException("incumbent.proxy.target is not a supported URL. Use plain HTTP"
                                + " with only a host and a port, such as http://localhost:3000."));
        requireDistinctPorts(listener, target, ownPorts);
        var advertised = config.advertisedAddress()
                .map(text -> parseAdvertised(text, port))
                .orElseGet(
                        () -> isWildcard(listener.host()) ? new ServerAddress(ownAddress(hostname), port) : listener);
        return Optional.of(new ProxySettings(listener, target, advertised, config.waitTimeout()));
    }

    private static void requireDistinctPorts(
            ServerAddress listener, ServerAddress target, Map<String, Integer> ownPorts) {
        int port = listener.port();
        ownPorts.forEach((key, ownPort) -> {
            if (ownPort == port) {
                throw new ConfigurationException(
                        "incumbent.proxy.port and " + key + " are both " + port + ". Use two different ports.");
            }
            if (target.port() == ownPort) {
                requireOtherMachine(target, key);
            }
        });
        // The proxy may share its port number with a local target, unless it also listens on the target's address.
        if (target.port() == port
                && (isWildcard(listener.host()) || resolve(listener.host()).equals(resolve(target.host())))) {
            requireOtherMachine(target, "incumbent.proxy.port");
        }
    }

    /** Fails if the target is on this machine. The caller has found that its port equals the setting {@code key}. */
    private static void requireOtherMachine(ServerAddress target, String key) {
        if (isLocal(target.host())) {
            throw new ConfigurationException("incumbent.proxy.target points to Incumbent itself, because " + key
                    + " is " + target.port() + ". Give Incumbent and your application different ports.");
        }
    }

    /** Accepts {@code http://[192.0.2.7]:80}, so that one template in a manifest works for both IPv4 and IPv6. */
    private static String withoutIpv4Brackets(String url) {
        return url.replaceFirst("^http://\\[(\\d+(?:\\.\\d+){3})](?=[:/]|$)", "http://$1");
    }

    /** Returns the address in a URL, or empty if it is anything but plain HTTP with a host and an optional port. */
    static Optional<ServerAddress> parseUrl(String url) {
        try {
            return url.matches("http://[^/?#]+/?") ? ServerAddress.of(new URI(url)) : Optional.empty();
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private static ServerAddress parseAdvertised(String text, int port) {
        var address = ServerAddress.parseIpAddress(text)
                .map(ip -> new ServerAddress(ip.getHostAddress(), port))
                .or(() -> parseUrl("http://" + text + (text.contains(":") ? "" : ":" + port)));
        return address.filter(it -> !isWildcard(it.host()))
                .orElseThrow(() -> new ConfigurationException("incumbent.proxy.advertised-address must be a host, or a"
                        + " host and port, that the other instances can reach, such as web-1 or 192.0.2.7:8081."));
    }

    private static boolean isWildcard(String host) {
        return ServerAddress.parseIpAddress(host)
                .filter(InetAddress::isAnyLocalAddress)
                .isPresent();
    }

    private static boolean isLocal(String host) {
        try {
            var address = InetAddress.getByName(host);
            return address.isLoopbackAddress()
                    || address.isAnyLocalAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Returns this host's IP address, because a container's hostname often resolves only inside the container. Falls
     * back to the hostname if other hosts could not use the address: many servers resolve their own name to loopback.
     */
    private static String ownAddress(String hostname) {
        return resolve(hostname)
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .map(InetAddress::getHostAddress)
                .orElse(hostname);
    }

    private static Optional<InetAddress> resolve(String host) {
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
