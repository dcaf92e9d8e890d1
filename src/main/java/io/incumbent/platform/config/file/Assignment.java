package io.incumbent.platform.config.file;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One {@code NAME=value} statement of a {@code .env} file, as Docker Compose reads it.
 *
 * @param lines the lines of the statement. A quoted value can span several lines.
 * @param text everything after the separator, as it was written
 * @param value the value without quotes and comments, and with escapes and variables replaced
 * @param usesUnsetVariable whether a variable without a default was replaced with the empty string
 */
record Assignment(List<String> lines, String name, String text, String value, boolean usesUnsetVariable) {

    private static final String NAME = "\\h*(?:export\\h+)?(?<name>[\\w.\\[\\]-]+)\\h*[=:]\\h*+";
    private static final String SINGLE_QUOTED = "'(?<single>(?:[^'\\\\]++|\\\\.)*+)'";
    private static final String DOUBLE_QUOTED = "\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"";
    private static final String COMMENT = "\\h*(?:#[^\\n]*)?";
    private static final String QUOTED = "(?:" + SINGLE_QUOTED + "|" + DOUBLE_QUOTED + ")" + COMMENT;
    private static final String UNQUOTED = "(?!['\"])[^\\n]*";
    private static final Pattern STATEMENT =
            Pattern.compile(NAME + "(?<text>" + QUOTED + "|" + UNQUOTED + ")(?=\\n|\\z)", Pattern.DOTALL);

    private static final Pattern ESCAPE = Pattern.compile("\\\\(0[0-3][0-7]{2}|[abfnrtv$\"\\\\])");

    /**
     * Parses the statement that starts on the first line.
     *
     * @param lines the rest of the file
     * @param variables looks up the variables that a value refers to
     * @return empty if the line is not a valid assignment, or if it requires a variable that is not set
     */
    static Optional<Assignment> parse(List<String> lines, Function<String, Optional<String>> variables) {
        var statement = STATEMENT.matcher(String.join("\n", lines));
        if (!statement.lookingAt()) {
            return Optional.empty();
        }
        var interpolation = new Interpolation(variables);
        return valueOf(statement, interpolation)
                .map(value -> new Assignment(
                        statement.group().lines().toList(),
                        statement.group("name"),
                        statement.group("text"),
                        value,
                        interpolation.usedUnsetVariable()));
    }

    private static Optional<String> valueOf(Matcher statement, Interpolation interpolation) {
        if (statement.group("single") != null) {
            return Optional.of(statement.group("single").replace("\\'", "'"));
        }
        if (statement.group("double") != null) {
            return interpolation.apply(ESCAPE.matcher(statement.group("double")).replaceAll(Assignment::unescape));
        }
        var withoutComment = statement.group("text").split(" #", 2)[0];
        return interpolation.apply(withoutComment.replaceFirst("\\h+\\z", ""));
    }

    private static String unescape(MatchResult escape) {
        var code = escape.group(1);
        return Matcher.quoteReplacement(
                switch (code.charAt(0)) {
                    case '0' -> Character.toString(Integer.parseInt(code, 8));
                    case 'a' -> "\007";
                    case 'v' -> "\013";
                    case '$' -> "$$"; // The interpolation turns this into one dollar sign.
                    default -> escape.group().translateEscapes();
                });
    }
}
