package io.incumbent.run.crontab;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A line that sets a variable. Cron expands nothing in the value, and a {@code #} is part of it. */
record Assignment(String name, String value) {

    private static final Pattern LINE =
            Pattern.compile("(?s)(\"[^\"=]++\"|'[^'=]++'|[^\\s=\"'][^\\s=]*+)\\s*+=\\s*+(.*)");

    private static final Pattern QUOTED = Pattern.compile("(\"[^\"]*+\"|'[^']*+')\\s*+");

    /** Returns empty if the line, which has no leading spaces, is not an assignment. */
    static Optional<Assignment> parse(String line, Consumer<String> warnings) throws LineException {
        var match = LINE.matcher(line);
        if (!match.matches()) {
            return Optional.empty();
        }
        var name = match.group(1);
        var value = valueOf(match.group(2), warnings);
        return Optional.of(new Assignment(startsWithQuote(name) ? unquote(name) : name, value));
    }

    private static String valueOf(String text, Consumer<String> warnings) throws LineException {
        if (!startsWithQuote(text)) {
            return text.trim();
        }
        var quoted = QUOTED.matcher(text);
        if (!quoted.matches()) {
            throw new LineException("the value starts with a quote, so the line must end with the next such quote."
                    + " Close the quote, and move any comment to its own line.");
        }
        // Contrary to its manual, Debian's cron trims the end of a quoted value, and then unquotes it again.
        var inner = unquote(quoted.group(1));
        int end = inner.length();
        while (end > 0 && inner.charAt(end - 1) <= ' ') {
            end--;
        }
        var trimmed = inner.substring(0, end);
        boolean quotedAgain = end > 1 && startsWithQuote(trimmed) && trimmed.charAt(0) == trimmed.charAt(end - 1);
        var value = quotedAgain ? unquote(trimmed) : trimmed;
        if (!value.equals(inner)) {
            warnings.accept("the value loses its trailing spaces or inner quotes, as in Debian's cron, whereas cronie"
                    + " keeps them. To be independent of this, set the variable in the command.");
        }
        return value;
    }

    private static boolean startsWithQuote(String text) {
        return text.startsWith("\"") || text.startsWith("'");
    }

    private static String unquote(String text) {
        return text.substring(1, text.length() - 1);
    }
}
