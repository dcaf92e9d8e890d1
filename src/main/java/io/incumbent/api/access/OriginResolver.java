package io.incumbent.api.access;

import io.incumbent.platform.network.ProxyHeaders;
import io.netty.util.NetUtil;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request comes from this host or pod.
 *
 * <p>Both ends of the connection must be loopback addresses, because forwarders connect from inside the network
 * namespace: Istio from 127.0.0.6 to the pod's address, and rootless Podman from the container's address to itself.
 */
@Singleton
class OriginResolver {

    private final boolean listensOnAllAddresses;

    OriginResolver(@ConfigProperty(name = "quarkus.http.host", defaultValue = "0.0.0.0") String host) {
        this.listensOnAllAddresses =
                parse(host).filter(InetAddress::isAnyLocalAddress).isPresent();
    }

    Origin resolve(HttpServerRequest request) {
        // A header can override the request's addresses, but not the connection's addresses. The two client
        // addresses differ if the connection was forwarded with the PROXY protocol.
        var connection = request.connection();
        var client = connection.remoteAddress(/* real= */ true);
        return client != null && client.equals(connection.remoteAddress())
                ? resolve(client, connection.localAddress(), request.headers())
                : Origin.REMOTE;
    }

    Origin resolve(SocketAddress client, SocketAddress server, MultiMap headers) {
        return isSameHost(client, server) && !isForwarded(headers) ? Origin.LOCAL : Origin.REMOTE;
    }

    private boolean isSameHost(SocketAddress client, SocketAddress server) {
        if (isLoopback(server)) {
            return isLoopback(client);
        }
        // A server that listens on one external address cannot be reached through loopback, even by the local CLI.
        return !listensOnAllAddresses
                && client.isInetSocket()
                && client.hostAddress().equals(server.hostAddress());
    }

    private static boolean isForwarded(MultiMap headers) {
        for (var header : headers) {
            if (ProxyHeaders.indicatesForwarding(header.getKey())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLoopback(SocketAddress address) {
        return parse(address.hostAddress())
                .filter(InetAddress::isLoopbackAddress)
                .isPresent();
    }

    /** Parses an IP address without a DNS lookup. */
    private static Optional<InetAddress> parse(@Nullable String address) {
        return Optional.ofNullable(address).map(NetUtil::createInetAddressFromIpAddressString);
    }
}
