package io.incumbent.election.redis.client;

import java.net.URI;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A configured Sentinel address. Its scheme, credentials and database number also apply to the primary. */
final class SentinelAddress {

    /** Matches a client name with a space or a non-ASCII character. Redis would reject the whole login. */
    private static final String INVALID_CLIENT_NAME = "client=.*(%20|%[89a-fA-F]|[^!-~]).*";

    private final URI uri;

    SentinelAddress(String address) {
        this.uri = URI.create(address);
    }

    /** Returns the Sentinel's URL without credentials. It has no database number, because Sentinels reject SELECT. */
    String withoutCredentials() {
        return uri.getScheme() + "://" + location();
    }

    String withCredentials() {
        return uri.getScheme() + "://" + userInfo() + location()
                + query(parameter -> parameter.matches("(user|password)=.*"));
    }

    /** Returns the URL of a primary that this Sentinel has reported. */
    String primary(String host, int port) {
        var server = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        var base =
                isUnixSocket() ? "redis://" + server : uri.getScheme() + "://" + userInfo() + server + uri.getRawPath();
        return base + query(parameter -> !parameter.matches(INVALID_CLIENT_NAME));
    }

    /** Returns whether both addresses lead to the same URL for the primary. */
    boolean hasSameSettingsAs(SentinelAddress other) {
        return primary("", 0).equals(other.primary("", 0));
    }

    private boolean isUnixSocket() {
        return "unix".equals(uri.getScheme());
    }

    private String userInfo() {
        return uri.getRawUserInfo() == null ? "" : uri.getRawUserInfo() + "@";
    }

    /** Returns the path of the socket, or the host and port. */
    private String location() {
        return isUnixSocket()
                ? uri.getRawPath()
                : Objects.toString(uri.getRawAuthority(), "")
                        .substring(userInfo().length());
    }

    private String query(Predicate<String> keep) {
        var query = Stream.of(Objects.toString(uri.getRawQuery(), "").split("&"))
                .filter(keep)
                .collect(Collectors.joining("&"));
        return query.isEmpty() ? "" : "?" + query;
    }
}
