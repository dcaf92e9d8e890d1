package io.incumbent.check;

import io.incumbent.platform.config.SecretRecorder;
import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.UrlCredentials;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Removes secrets from a report or a startup error, which users paste into tickets and chats. */
public final class Redaction {

    private static final String REDACTED = "***";

    /** Matches the settings that may contain a secret although their names do not say so. */
    private static final Pattern MAY_CONTAIN_SECRET = Pattern.compile("incumbent\\.(.*-headers|.*-conditions"
            + "|schedules\\..*\\.body|.*-body)|quarkus\\..*(password|secret|token|header|encryption|passphrase).*");

    /** Matches the query in {@code see 'http://host?a=b', then}, without the punctuation that follows it. */
    private static final Pattern QUERY_IN_TEXT = Pattern.compile("(?<=\\S\\?)\\S*[^\\s'\",]");

    /** Matches an empty value, or an unexpanded variable such as <code>${DATABASE_URL}</code>. */
    private static final Pattern EMPTY_OR_VARIABLE = Pattern.compile("(\\$\\{\\w+})?");

    private static final Pattern PARAMETER = Pattern.compile("([\\w.-]+)=.*", Pattern.DOTALL);

    /** Matches the PostgreSQL URL parameters that help with a diagnosis and are never secret. */
    private static final Pattern PUBLIC_PARAMETER = Pattern.compile("(ssl|sslmode|sslrootcert|sslcert|sslkey|sslfactory"
            + "|prepareThreshold|pgbouncer|currentSchema|targetServerType|connectTimeout)=.*");

    private static final Pattern HTTP_PATH = Pattern.compile("(https?://[^/\\s'\"]*)(/[^?\\s'\"]*)");

    /** Chat and automation services put a token in the path of their webhook URLs. Ordinary segments are shorter. */
    private static final Pattern TOKEN_IN_PATH = Pattern.compile("[^/]{16,}");

    private Redaction() {}

    public static String value(String key, String value) {
        if (SettingNames.isSecret(key) || MAY_CONTAIN_SECRET.matcher(key).matches()) {
            return REDACTED;
        }
        if (SecretRecorder.isUrl(key)) {
            boolean wellFormed = UrlCredentials.isUrl(value)
                    || EMPTY_OR_VARIABLE.matcher(value).matches();
            return wellFormed ? url(value) : REDACTED; // A malformed URL could have a password anywhere.
        }
        boolean containsUrl = value.contains("://") || value.startsWith("jdbc:");
        return containsUrl ? url(value) : LogText.withoutCredentials(value);
    }

    private static String url(String url) {
        var redacted = paths(LogText.withoutCredentials(UrlCredentials.redact(url)));
        int mark = redacted.indexOf('?');
        return mark < 0 ? redacted : redacted.substring(0, mark) + "?" + query(redacted.substring(mark + 1));
    }

    /** Redacts the credentials, long path segments and query parameters of all URLs in a message. */
    public static String text(String text) {
        return QUERY_IN_TEXT
                .matcher(paths(LogText.withoutCredentials(text)))
                .replaceAll(match -> Matcher.quoteReplacement(query(match.group())));
    }

    private static String paths(String text) {
        return HTTP_PATH.matcher(text).replaceAll(url -> {
            var path = TOKEN_IN_PATH.matcher(url.group(2)).replaceAll(REDACTED);
            return Matcher.quoteReplacement(url.group(1) + path);
        });
    }

    private static String query(String query) {
        return Stream.of(query.split("&", -1)).map(Redaction::parameter).collect(Collectors.joining("&"));
    }

    private static String parameter(String parameter) {
        if (PUBLIC_PARAMETER.matcher(parameter).matches()) {
            return parameter;
        }
        boolean mayBeBase64Token = parameter.matches("[^=]*=+"); // With its padding, it looks like "name=".
        var named = PARAMETER.matcher(parameter);
        return named.matches() && !mayBeBase64Token ? named.group(1) + "=" + REDACTED : REDACTED;
    }
}
