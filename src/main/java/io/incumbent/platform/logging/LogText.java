package io.incumbent.platform.logging;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sanitizes untrusted text for use in a log line, an error message or a database column, and redacts credentials.
 *
 * <p>Lengths are in UTF-16 code units unless stated otherwise, and include the ellipsis that marks truncation.
 * Truncation never splits a surrogate pair.
 */
public final class LogText {

    /** The maximum length of an error detail, in a log line or in the stored result of a delivery attempt. */
    public static final int MAX_DETAIL_LENGTH = 500;

    /** The maximum length of untrusted text that is embedded in a message, such as a value or a response body. */
    public static final int MAX_EXCERPT_LENGTH = 200;

    private static final String ELLIPSIS = "...";

    /**
     * Matches control characters (terminals interpret them, and PostgreSQL rejects NUL), unpaired surrogates (which
     * cannot be encoded), line and paragraph separators, and characters that change the text direction.
     */
    private static final String UNPRINTABLE =
            "\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\u061C\\u200E\\u200F\\u202A-\\u202E\\u2066-\\u2069";

    private static final Pattern UNPRINTABLE_CHARACTER = Pattern.compile("[" + UNPRINTABLE + "]");
    private static final Pattern WHITESPACE_OR_UNPRINTABLE =
            Pattern.compile("[" + UNPRINTABLE + "\\p{IsWhite_Space}]+");

    /** Matches the escape sequences that set colors, move the cursor, or set a title or a link. */
    private static final Pattern ESCAPE_SEQUENCE =
            Pattern.compile("\\e(?:\\[[0-?]*+[ -/]*+[@-~]|][^\\p{Cc}]*+(?:\\a|\\e\\\\)|[()][0-B])");

    private static final Pattern UNPRINTABLE_IN_LINES = Pattern.compile("[" + UNPRINTABLE + "&&[^\\n\\t]]");

    /** Matches a URL or a password parameter up to the next whitespace, without a closing quotation mark or comma. */
    private static final Pattern URL_IN_TEXT =
            Pattern.compile("(?:(?<![\\w+.-])[\\w+.-]++://|(?i:password)=)(?:\\S*[^\\s\"',])?");

    private LogText() {}

    /** Returns {@link #oneLine} of the text, truncated to {@link #MAX_DETAIL_LENGTH}. */
    public static String detail(String text) {
        return truncate(oneLine(text), MAX_DETAIL_LENGTH);
    }

    /** Like {@link #detail}, but omits the middle of a long text, because both ends of a stack trace are useful. */
    public static String abbreviateMiddle(String text) {
        var line = oneLine(text);
        if (line.length() <= MAX_DETAIL_LENGTH) {
            return line;
        }
        var head = truncate(line, MAX_DETAIL_LENGTH / 2);
        int tailStart = line.length() - (MAX_DETAIL_LENGTH - head.length() - 1);
        return head + " "
                + line.substring(Character.isLowSurrogate(line.charAt(tailStart)) ? tailStart + 1 : tailStart);
    }

    /** Returns {@link #oneLine} of the text, truncated to {@link #MAX_EXCERPT_LENGTH}. */
    public static String excerpt(String text) {
        return truncateToExcerpt(oneLine(text));
    }

    /** Returns a single line of printable characters unchanged, and {@link #oneLine} of any other text. */
    static String toPrintable(String text) {
        return UNPRINTABLE_CHARACTER.matcher(text).find() ? oneLine(text) : text;
    }

    /** Replaces each run of whitespace and unprintable characters with a single space, and strips both ends. */
    public static String oneLine(String text) {
        return WHITESPACE_OR_UNPRINTABLE.matcher(text).replaceAll(" ").strip();
    }

    /**
     * Makes the output of a program safe to display, and keeps its line breaks and tabs. Escape sequences are removed.
     * A carriage return becomes a line break, so that it hides nothing. Other unprintable characters become U+FFFD.
     */
    public static String printableLines(String text) {
        var lines = ESCAPE_SEQUENCE
                .matcher(text)
                .replaceAll("")
                .replace("\r\n", "\n")
                .replace('\r', '\n');
        return UNPRINTABLE_IN_LINES.matcher(lines).replaceAll("\uFFFD");
    }

    /** Replaces each unprintable character with a question mark, and truncates to {@link #MAX_EXCERPT_LENGTH}. */
    public static String sanitizeValue(String value) {
        return truncateToExcerpt(UNPRINTABLE_CHARACTER.matcher(value).replaceAll("?"));
    }

    /** Truncates the text to {@link #MAX_EXCERPT_LENGTH} without sanitizing it. The result is not safe to log. */
    public static String truncateToExcerpt(String text) {
        return truncate(text, MAX_EXCERPT_LENGTH);
    }

    /** Returns {@link #sanitizeValue} in single quotes, so that leading and trailing spaces are visible. */
    public static String quoted(String value) {
        return "'" + sanitizeValue(value) + "'";
    }

    /**
     * Returns whether the text has a valid length and can be stored unchanged. It must not contain unpaired surrogates
     * or control characters, which include line breaks and NUL.
     *
     * @param minLength the minimum length in code points
     * @param maxLength the maximum length in code points
     */
    public static boolean isStorable(String text, int minLength, int maxLength) {
        int length = text.codePointCount(0, text.length());
        return length >= minLength && length <= maxLength && text.codePoints().noneMatch(LogText::isControlOrSurrogate);
    }

    /** Redacts the {@link KnownSecrets} and the credentials of all URLs. Call this before truncating the text. */
    public static String withoutCredentials(String text) {
        return URL_IN_TEXT
                .matcher(KnownSecrets.redact(text))
                .replaceAll(url -> Matcher.quoteReplacement(UrlCredentials.redact(url.group())));
    }

    /** Returns whether a URL contains user information or a password. */
    public static boolean hasCredentials(String url) {
        return !UrlCredentials.redact(url).equals(url);
    }

    /** Redacts the credentials of a single URL and removes its query parameters, any of which may be a secret. */
    public static String withoutParameters(String url) {
        return UrlCredentials.redact(url).replaceFirst("(?s)\\?.*", "");
    }

    private static boolean isControlOrSurrogate(int codePoint) {
        return Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.SURROGATE;
    }

    private static String truncate(String text, int maxLength) {
        if (text.length() <= maxLength) {
            return text;
        }
        int end = maxLength - ELLIPSIS.length();
        return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end) + ELLIPSIS;
    }
}
