package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.webhook.dispatch.delivery.http.SendResult.NoResponse;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.NotConnected;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.NotPermitted;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.Response;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The way to a target: directly, or through a proxy. A proxy forwards HTTP requests itself, and opens a tunnel with
 * CONNECT for HTTPS. In every case, the certificate is verified against the host name in the target's URL.
 */
public record Route(HttpTarget target, Optional<HttpProxy> proxy) {

    private static final int PROXY_AUTHENTICATION_REQUIRED = 407;

    /** The statuses with which a proxy reports that it may not or cannot reach the target. */
    private static final Set<Integer> PROXY_ERRORS = Set.of(403, 502, 503, 504);

    /** Returns the host to resolve and connect to. With a proxy, only the proxy resolves the target's name. */
    String firstHop() {
        return proxy.map(via -> via.address().host()).orElse(target.host());
    }

    /**
     * Returns the options for one request.
     *
     * @param address one of the addresses of {@link #firstHop()}
     * @param tunnelTimeout how long a connection waits for the response to CONNECT before it is closed
     */
    RequestOptions requestOptions(InetAddress address, Duration tunnelTimeout) {
        var options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setSsl(target.secure())
                .setHost(target.host())
                .setPort(target.port())
                .setURI(target.pathAndQuery());
        if (proxy.isEmpty()) {
            return options.setServer(socketAddress(address, target.port()));
        }
        int proxyPort = proxy.get().address().port();
        var credentials = proxy.get().credentials();
        if (target.secure()) {
            var tunnel = new ProxyOptions()
                    .setHost(address.getHostAddress())
                    .setPort(proxyPort)
                    .setConnectTimeout(tunnelTimeout);
            credentials.ifPresent(login -> tunnel.setUsername(login.username()).setPassword(login.password()));
            return options.setProxyOptions(tunnel);
        }
        // Plain HTTP is sent to the proxy with the target's full URL in the request line. ProxyOptions could do that,
        // but would omit the brackets around an IPv6 address.
        credentials.ifPresent(login -> options.putHeader("Proxy-Authorization", login.headerValue()));
        return options.setServer(socketAddress(address, proxyPort)).setURI(target.name() + target.pathAndQuery());
    }

    /**
     * Removes the host name that a resolved address carries. Vert.x pools connections by that name, so all addresses of
     * a host would otherwise share the pool of the first one, and connect to it.
     */
    private static SocketAddress socketAddress(InetAddress address, int port) {
        return SocketAddress.inetSocketAddress(
                new InetSocketAddress(InetAddress.ofLiteral(address.getHostAddress()), port));
    }

    /** Names the proxy in every failure that it may have caused. */
    SendResult attribute(SendResult result) {
        if (proxy.isEmpty()) {
            return result;
        }
        var prefix = "via " + proxy.get() + ": ";
        return switch (result) {
            case NotConnected(var reason) -> new NotConnected(prefix + reason);
            case NoResponse(var reason, var redacted) -> new NoResponse(prefix + reason, prefix + redacted);
            // Through an HTTPS tunnel, only the target can respond. With plain HTTP, the proxy may have responded.
            case Response response -> target.secure() ? response : attributeForwarded(response, prefix);
            case NotPermitted _ -> result;
        };
    }

    private static SendResult attributeForwarded(Response response, String prefix) {
        if (response.status() == PROXY_AUTHENTICATION_REQUIRED) {
            // The target has not seen the request, so this status must not dead-letter the signal.
            return new NotConnected(prefix + "connection failed: " + FailureText.proxyRejection(response.status()));
        }
        return PROXY_ERRORS.contains(response.status())
                ? new Response(response.status(), response.retryAfter(), response.location(), prefix + response.body())
                : response;
    }
}
