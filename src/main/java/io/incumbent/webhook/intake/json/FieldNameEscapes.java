package io.incumbent.webhook.intake.json;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * Makes every valid field name readable for Jackson, which rejects the escape sequence of an unpaired surrogate there
 * but accepts the character itself. Such a name results when a sender truncates text in the middle of an emoji.
 */
public final class FieldNameEscapes {

    /** A backslash, the letter u and four digits. */
    private static final int ESCAPE_LENGTH = 6;

    private FieldNameEscapes() {}

    /** Unescapes the surrogates in all field names in place. The positions of all tokens stay the same. */
    public static void unescapeSurrogates(char[] json, int length) {
        for (int i = 0; i < length; i++) {
            if (json[i] != '"') {
                continue;
            }
            int start = ++i;
            boolean hasEscape = false;
            while (i < length && json[i] != '"') {
                hasEscape |= json[i] == '\\';
                i += json[i] == '\\' ? 2 : 1;
            }
            if (hasEscape && isColonNext(json, i + 1, length)) {
                unescapeName(json, start, i);
            }
        }
    }

    private static boolean isColonNext(char[] json, int from, int length) {
        int next = from;
        while (next < length && json[next] <= ' ') {
            next++;
        }
        return next < length && json[next] == ':';
    }

    private static void unescapeName(char[] json, int start, int closingQuote) {
        int read = start;
        int write = start;
        while (read <= closingQuote) {
            char decoded = read + ESCAPE_LENGTH <= closingQuote ? decodeEscape(json, read) : 0;
            if (Character.isSurrogate(decoded)) {
                json[write++] = decoded;
                read += ESCAPE_LENGTH;
            } else {
                int count = json[read] == '\\' ? 2 : 1; // An escaped backslash does not begin another escape.
                System.arraycopy(json, read, json, write, count);
                read += count;
                write += count;
            }
        }
        Arrays.fill(json, write, read, ' '); // The name is now shorter, so pad it after its closing quote.
    }

    /** Returns the character of the Unicode escape sequence at the index, or NUL if there is none. */
    private static char decodeEscape(char[] json, int index) {
        if (json[index] != '\\' || json[index + 1] != 'u') {
            return 0;
        }
        var digits = new String(json, index + 2, ESCAPE_LENGTH - 2);
        return digits.chars().allMatch(HexFormat::isHexDigit) ? (char) HexFormat.fromHexDigits(digits) : 0;
    }
}
