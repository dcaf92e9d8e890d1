package io.incumbent.platform.config;

import io.incumbent.platform.network.ServerAddress;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Validates configuration values. A violated rule results in a {@link ConfigurationException} whose one-line message
 * names the key, the value and the rule. Durations are formatted the way they are written in the configuration.
 *
 * <p>Do not use these checks for secrets, because the message includes the value.
 */
public final class ConfigRules {

    private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
    private static final Pattern URL_LIST_PATTERN = Pattern.compile("(?i)[^?]*[,;] *https?://");

    /** Sorted from largest to smallest, so that a duration is formatted with the fewest digits. */
    private static final List<Unit> UNITS = List.of(
            new Unit("d", Duration.ofDays(1)),
            new Unit("h", Duration.ofHours(1)),
            new Unit("m", Duration.ofMinutes(1)),
            new Unit("s", Duration.ofSeconds(1)),
            new Unit("ms", Duration.ofMillis(1)));

    private record Unit(String name, Duration length) {}

    private ConfigRules() {}

    /** Requires a value from {@code min} to {@code max}, inclusive. */
    public static <T extends Comparable<T>> void requireBetween(String key, T value, T min, T max, T example) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw invalidValue(key, value, "from " + format(min) + " to " + format(max), example);
        }
    }

    public static <T extends Comparable<T>> void requireAtLeast(String key, T value, T min, T example) {
        if (value.compareTo(min) < 0) {
            throw invalidValue(key, value, format(min) + " or more", example);
        }
    }

    public static <T extends Comparable<T>> void requireNotAbove(String lowKey, T low, String highKey, T high) {
        if (low.compareTo(high) > 0) {
            throw new ConfigurationException(
                    "%s (%s) must not exceed %s (%s). Decrease the first setting or increase the second."
                            .formatted(lowKey, format(low), highKey, format(high)));
        }
    }

    /** Validates and returns a name. A valid name needs no escaping in a Redis key, a column, a log line or a URL. */
    public static String requireValidName(String key, String value) {
        if (!isValidName(value)) {
            throw invalidValue(
                    key,
                    "'" + value + "'",
                    "1 to 128 letters, digits, dots, hyphens or underscores, starting with a letter or digit",
                    "orders-eu");
        }
        return value;
    }

    public static boolean isValidName(String value) {
        return NAME_PATTERN.matcher(value).matches();
    }

    /** Returns whether the URL is an HTTP or HTTPS URL with a host and a valid port, and no credentials or fragment. */
    public static boolean isHttpUrl(URI url) {
        return ServerAddress.of(url).isPresent() && url.getRawFragment() == null;
    }

    /** Rejects a list of URLs, which would otherwise pass as one URL with an odd path. A query may contain URLs. */
    public static void requireSingleUrl(String key, String url) {
        if (URL_LIST_PATTERN.matcher(url).lookingAt()) {
            throw new ConfigurationException(key + " contains a list of URLs, but it takes only one. If the comma or"
                    + " semicolon is part of the path, write it as %2C or %3B.");
        }
    }

    /** Creates the exception for a violated rule. The message is formatted only on failure, to keep startup fast. */
    private static ConfigurationException invalidValue(String key, Object value, String rule, Object example) {
        return new ConfigurationException(
                key + " is " + format(value) + ": it must be " + rule + ", for example " + format(example));
    }

    private static Object format(Object value) {
        return value instanceof Duration duration ? formatDuration(duration) : value;
    }

    /** Formats a duration in configuration syntax, such as {@code 10s}, or in ISO 8601 if it has a fraction of 1ms. */
    public static String formatDuration(Duration value) {
        if (value.isZero()) {
            return "0s";
        }
        for (var unit : UNITS) {
            long count = value.dividedBy(unit.length());
            if (unit.length().multipliedBy(count).equals(value)) {
                return count + unit.name();
            }
        }
        return value.toString();
    }
}
