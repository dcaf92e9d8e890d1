package io.incumbent.platform.logging;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the credentials in a URL, or in a comma-separated list of URLs.
 *
 * <p>The URL may be malformed, and its password is often not percent-encoded. A parser would then mistake part of the
 * password for a host, a port or a path. This class therefore treats everything that could be a password as one.
 */
public final class UrlCredentials {

    static final String REDACTED = "***";

    /** The example URLs in error messages contain this text, which is not a secret and must stay readable. */
    private static final String PLACEHOLDER = "user:password@host";

    private static final Pattern LIST_SEPARATOR = Pattern.compile(",\\s*(?=(?:rediss?|unix|https?)://)");
    private static final Pattern SCHEME = Pattern.compile("(?i)\\s*(?:jdbc:)?[a-z][a-z0-9+.-]*://");
    private static final Pattern IPV6_HOST = Pattern.compile("\\[[0-9A-Fa-f:.%]+](?::\\d+)?");
    private static final Pattern AUTHORITY = Pattern.compile("[^/?#]*");

    /** Matches a common parameter name and =. After an ampersand, this text is unlikely to be part of a password. */
    private static final String PARAMETER =
            "(?i:user|password|ssl\\w*|db|application_?name|options|currentSchema|prepareThreshold|\\w+Timeout)=";

    /** Matches a well-formed URL up to a common parameter. Any later {@code @} belongs to a parameter. */
    private static final Pattern UP_TO_PARAMETER = Pattern.compile(
            "(?s)(?:.*?@)??" // User information
                    + "(?:(?:[\\w.~-]++|\\[[^]]*+])(?::\\d++)?,?)*+" // Hosts and ports
                    + "(?:/[^@?]*+)?" // Path
                    + "\\?(?:[^@]*?&)??" // Other parameters
                    + PARAMETER);

    private static final Pattern PASSWORD_VALUE =
            Pattern.compile("(?s)(?<=(?i:password)=).*?(?=&" + PARAMETER + "|\\z)");

    /** Also matches after quotation marks or with a missing slash, so that an error message can show such a URL. */
    private static final Pattern START_OF_URL = Pattern.compile("(?i)[\\s\"']*(?:jdbc:|[a-z][a-z0-9+.-]*:/)");

    /** Matches a connection string of another client, such as {@code Host=db;Pwd=secret}. */
    private static final Pattern KEY_VALUE_FORMAT = Pattern.compile("[^?]*[;,\\s]\\w+\\s*=");

    private static final Pattern QUERY = Pattern.compile("(?s)\\?.*=");

    private record Range(int start, int end) {}

    private UrlCredentials() {}

    /** Returns whether a value resembles a URL. Any other value must not be shown, because its structure is unknown. */
    public static boolean isUrl(String value) {
        return START_OF_URL.matcher(value).lookingAt()
                && !KEY_VALUE_FORMAT.matcher(value).lookingAt();
    }

    /** Replaces the user information and the value of each password parameter. */
    public static String redact(String urls) {
        var redacted = new StringBuilder(urls);
        find(urls).reversed().stream()
                .map(range -> withRestOfQuery(urls, range))
                .forEach(range -> redacted.replace(range.start(), range.end(), REDACTED));
        return redacted.toString();
    }

    /** Returns each password, and what a parser may make of it: without backslashes, or cut off at a delimiter. */
    public static Stream<String> passwords(String urls) {
        var inUserInfo = find(urls).stream()
                .flatMap(range -> Stream.of(range, withRestOfQuery(urls, range)))
                .map(range -> urls.substring(range.start(), range.end()).split(":", 2))
                .flatMap(userAndPassword -> Stream.of(userAndPassword).skip(1));
        var inParameters = PASSWORD_VALUE.matcher(urls).results().map(MatchResult::group);
        var passwords = Stream.concat(inUserInfo, inParameters)
                .flatMap(password -> Stream.of(password, password.replace("\\", "")))
                .flatMap(password -> Stream.of(password, password.split("[&#,]", -1)[0]));
        // The structure of another client's connection string is unknown, so all of it counts as a password.
        return KEY_VALUE_FORMAT.matcher(urls).lookingAt() ? Stream.concat(Stream.of(urls), passwords) : passwords;
    }

    /** Extends the range if its {@code @} may be in a query: in {@code host:80?token=a@b}, b may be secret too. */
    private static Range withRestOfQuery(String urls, Range range) {
        boolean mayEndInQuery = urls.startsWith("@", range.end())
                && QUERY.matcher(urls).region(range.start(), range.end()).find();
        return mayEndInQuery ? new Range(range.start(), urls.length()) : range;
    }

    /** Returns the ranges that contain credentials. They are disjoint and in order. */
    private static List<Range> find(String urls) {
        var ranges = new ArrayList<Range>();
        var separator = LIST_SEPARATOR.matcher(urls);
        int start = 0;
        while (separator.find()) {
            findInUrl(urls, start, separator.start(), ranges);
            start = separator.end();
        }
        findInUrl(urls, start, urls.length(), ranges);
        return ranges;
    }

    private static void findInUrl(String text, int urlStart, int end, List<Range> ranges) {
        int start = indexAfter(SCHEME.matcher(text).region(urlStart, end));
        // If there is no user information, this index is below start, so every password parameter comes after it.
        int at = text.startsWith(PLACEHOLDER, start) ? -1 : endOfUserInfo(text, start, end);
        if (at > start) {
            ranges.add(new Range(start, at));
        }
        var password = PASSWORD_VALUE.matcher(text).region(start, end);
        while (password.find()) {
            if (password.start() > at) {
                ranges.add(new Range(password.start(), password.end()));
            } else if (password.end() > at) {
                // The @ is inside this password, so extend the range of the user information over the password.
                ranges.set(ranges.size() - 1, new Range(start, password.end()));
            }
        }
    }

    /** Returns the index of the {@code @} that ends the user information, or an index below {@code start} if none. */
    private static int endOfUserInfo(String text, int start, int end) {
        var upToParameter = UP_TO_PARAMETER.matcher(text).region(start, end);
        int searchEnd = upToParameter.lookingAt() ? upToParameter.end() : end;
        int lastAt = text.lastIndexOf('@', searchEnd - 1);
        int colon = text.indexOf(':', indexAfter(IPV6_HOST.matcher(text).region(start, end)));
        if (colon >= 0 && colon < lastAt) {
            return lastAt; // The password may contain any character, so it extends to the last possible @.
        }
        // Without a colon there is no password, but the username can be a token. Only an @ before the path counts.
        return text.lastIndexOf('@', indexAfter(AUTHORITY.matcher(text).region(start, end)) - 1);
    }

    /** Returns the index after the match at the start of the region, or the start of the region if there is none. */
    private static int indexAfter(Matcher matcher) {
        return matcher.lookingAt() ? matcher.end() : matcher.regionStart();
    }
}
