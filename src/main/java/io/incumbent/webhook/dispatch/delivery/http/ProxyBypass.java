package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.network.ServerAddress;
import io.smallrye.common.net.Inet;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Decides which hosts are reached without a proxy: the local host, and the hosts in {@code NO_PROXY}. Names are never
 * resolved for this decision, and malformed entries match nothing.
 *
 * @param noProxy the value of {@code NO_PROXY}
 */
record ProxyBypass(String noProxy) {

    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    /** Matches {@code example.com:8080} or {@code [::1]:8080}. */
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.+]|[^:]+):(\\d{1,5})");

    boolean matches(String host, int port) {
        var name = normalize(host);
        return isLocal(name) || SEPARATOR.splitAsStream(noProxy).anyMatch(entry -> matchesEntry(entry, name, port));
    }

    private static boolean isLocal(String host) {
        return isInDomain(host, "localhost")
                || ServerAddress.parseIpAddress(host)
                        .filter(address -> address.isLoopbackAddress() || address.isAnyLocalAddress())
                        .isPresent();
    }

    private static boolean matchesEntry(String entry, String host, int port) {
        var network = Inet.parseCidrAddress(entry);
        if (network != null) {
            return ServerAddress.parseIpAddress(host).filter(network::matches).isPresent();
        }
        var withPort = HOST_AND_PORT.matcher(entry);
        return withPort.matches()
                ? Integer.parseInt(withPort.group(2)) == port && matchesHost(withPort.group(1), host)
                : matchesHost(entry, host);
    }

    private static boolean matchesHost(String pattern, String host) {
        if (pattern.equals("*")) {
            return true;
        }
        var address = ServerAddress.parseIpAddress(host);
        if (address.isPresent()) {
            return address.equals(ServerAddress.parseIpAddress(pattern));
        }
        var domain = normalize(pattern).replaceFirst("^\\*?\\.", ""); // A leading "." or "*." makes no difference.
        return isInDomain(host, domain);
    }

    private static boolean isInDomain(String host, String domain) {
        return host.equals(domain) || host.endsWith("." + domain);
    }

    private static String normalize(String host) {
        return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }
}
