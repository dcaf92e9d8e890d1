package io.incumbent.cli.http;

import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.network.ServerAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/** Parses the {@code --url} option and builds request URLs from it. */
public final class InstanceUrl {

    private static final String FULL_URL_ADVICE = "Use a full URL, such as http://localhost:8080.";
    private static final String CREDENTIALS_ADVICE =
            "Remove the username and password. To authenticate, use --token-file.";

    private InstanceUrl() {}

    /**
     * Parses the base URL of an instance, which has a path if the instance is behind a reverse proxy.
     *
     * @param defaultScheme the scheme to assume if the text has none, as in {@code localhost:8081}
     * @throws IllegalArgumentException with advice for the user, if the URL is invalid
     */
    public static URI parse(String text, String defaultScheme) {
        boolean hasScheme = text.contains("://");
        if (hasScheme && !text.matches("(?i)https?://.*")) {
            throw new IllegalArgumentException("Use http:// or https://.");
        }
        // Reject a mistyped scheme, as in http:/host, http//host or http:host, and a port without a host.
        if (!hasScheme && text.matches("(?i)https?(:/|:?//|:[a-z]).*|\\d+")) {
            throw new IllegalArgumentException(FULL_URL_ADVICE);
        }
        var url = withoutUserInfo(hasScheme ? text : defaultScheme + "://" + text);
        // URI does not recognize a host name that contains an underscore, but ServerAddress does.
        if (url.getHost() == null && ServerAddress.of(url).isEmpty()) {
            throw new IllegalArgumentException(FULL_URL_ADVICE);
        }
        if (url.getRawQuery() != null || url.getRawFragment() != null) {
            throw new IllegalArgumentException("Remove the query or fragment.");
        }
        return url;
    }

    /** The user information is never sent. Removing it here keeps it out of every message that shows the URL. */
    private static URI withoutUserInfo(String text) {
        try {
            var userInfo = new URI(text).getRawUserInfo();
            var url = userInfo == null ? text : text.replaceFirst(Pattern.quote(userInfo + "@"), "");
            if (LogText.hasCredentials(url)) { // URI did not recognize them as user information.
                throw new IllegalArgumentException(CREDENTIALS_ADVICE);
            }
            return new URI(url);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    LogText.hasCredentials(text) ? CREDENTIALS_ADVICE : e.getReason() + ".", e);
        }
    }

    public static URI append(URI base, String path) {
        return URI.create(base.toString().replaceFirst("/+$", "") + path);
    }
}
