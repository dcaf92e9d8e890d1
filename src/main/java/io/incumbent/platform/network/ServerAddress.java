package io.incumbent.platform.network;

import java.net.InetAddress;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The host and port of an HTTP or HTTPS URL. Use this instead of {@link URI#getHost()} and {@link URI#getPort()}, which
 * return nothing if the host name contains an underscore. {@link java.net.URL} returns such a name, but also accepts
 * malformed ones.
 *
 * @param host a host name, or an IP address without brackets
 */
public record ServerAddress(String host, int port) {

    private static final int MAX_PORT = 65_535;
    private static final Pattern NAME_AND_PORT = Pattern.compile("(\\w[\\w.-]*)(?::(\\d{0,5}))?");

    /** Returns the address, or empty if the URL has another scheme, credentials, or no valid host and port. */
    public static Optional<ServerAddress> of(URI url) {
        boolean secure = "https".equals(url.getScheme());
        var authority = url.getRawAuthority();
        if ((!secure && !"http".equals(url.getScheme())) || authority == null || authority.contains("@")) {
            return Optional.empty();
        }
        int defaultPort = secure ? 443 : 80;
        if (url.getHost() != null) {
            return of(url.getHost().replaceAll("[\\[\\]]", ""), url.getPort() < 0 ? defaultPort : url.getPort());
        }
        var parts = NAME_AND_PORT.matcher(authority);
        if (!parts.matches() || !authority.contains("_") || authority.contains("..")) {
            return Optional.empty();
        }
        var port = parts.group(2);
        return of(parts.group(1), port == null || port.isEmpty() ? defaultPort : Integer.parseInt(port));
    }

    private static Optional<ServerAddress> of(String host, int port) {
        return port < 1 || port > MAX_PORT ? Optional.empty() : Optional.of(new ServerAddress(host, port));
    }

    /** Parses an IP address without a DNS lookup. Returns empty if the text is not an IP address. */
    public static Optional<InetAddress> parseIpAddress(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
