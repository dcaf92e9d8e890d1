package io.incumbent.election.redis.client;

import java.net.URI;
import java.util.Set;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.spi.Converter;

/** Validates Redis addresses, so that an unusable one is rejected at startup, before the client is created. */
public final class RedisAddressConverter implements Converter<String> {

    private static final Set<String> SCHEMES = Set.of("redis", "rediss", "unix");
    private static final int MAX_PORT = 65_535;
    private static final String ENCODED_AMPERSAND_IN_QUERY = ".*\\?.*%26.*";
    private static final Pattern UNDERSCORE_IN_HOST =
            Pattern.compile("rediss?://([^/?#]*@)?[\\w.-]*_[\\w.-]*(:\\d*)?([/?].*)?");

    /**
     * Matches an address with an {@code @} that neither ends the user information nor belongs to a parameter. The
     * client would take a part of the password for the host, and would look it up in DNS and name it in errors.
     */
    private static final Pattern UNENCODED_PASSWORD = Pattern.compile("(?s)rediss?://"
            // Not user:password@host with a single @.
            + "(?![^/?#@]*+@[^@]*+\\z)"
            // Not host?user=... or host?password=..., whose value may contain an @.
            + "(?!(?:[^/?#@]*+@)?[^/?#@]*+(?:/\\d*)?\\?(?:[^#@]*&)?(?:user|password)=[^#]*\\z)"
            + ".*@.*");

    private static final String ENCODING_ADVICE = "Percent-encode special characters in a password, such as @ (%40),"
            + " # (%23) and the comma (%2C), or set quarkus.redis.password instead";

    @Override
    public String convert(String value) {
        if (value.matches(ENCODED_AMPERSAND_IN_QUERY)) { // The client decodes the query before it splits it.
            throw new IllegalArgumentException(
                    "a query parameter that contains a URL-encoded & would be truncated. If it is a"
                            + " password, set quarkus.redis.password instead");
        }
        var url = value.strip();
        if (UNENCODED_PASSWORD.matcher(url).matches()) {
            throw new IllegalArgumentException("the URL is malformed. " + ENCODING_ADVICE);
        }
        if (UNDERSCORE_IN_HOST.matcher(url).matches()) {
            throw new IllegalArgumentException("the Redis client does not support underscores in host names. Use"
                    + " another name for the server, such as a network alias in Docker Compose, or its IP address");
        }
        if (!isRedisUrl(url)) {
            throw new IllegalArgumentException("expected a Redis URL such as redis://host:6379. " + ENCODING_ADVICE);
        }
        return url;
    }

    private static boolean isRedisUrl(String text) {
        try {
            var uri = URI.create(text);
            return uri.getScheme() != null
                    && SCHEMES.contains(uri.getScheme())
                    && uri.getSchemeSpecificPart().length() > "//".length()
                    && uri.getPort() <= MAX_PORT;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
