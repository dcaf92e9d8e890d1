package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.network.ServerAddress;
import java.math.BigInteger;
import java.net.InetAddress;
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
    private static final Pattern NETWORK = Pattern.compile("(.+)/(\\d{1,3})");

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
        var network = NETWORK.matcher(entry);
        if (network.matches()) {
            int prefixLength = Integer.parseInt(network.group(2));
            var address = ServerAddress.parseIpAddress(host).map(InetAddress::getAddress);
            var base = ServerAddress.parseIpAddress(network.group(1)).map(InetAddress::getAddress);
            return address.isPresent() && base.isPresent() && sharePrefix(address.get(), base.get(), prefixLength);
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

    private static boolean sharePrefix(byte[] first, byte[] second, int prefixLength) {
        int hostBits = first.length * Byte.SIZE - prefixLength;
        var differingBits = new BigInteger(1, first).xor(new BigInteger(1, second));
        return first.length == second.length && differingBits.bitLength() <= hostBits;
    }

    private static String normalize(String host) {
        return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }
}
