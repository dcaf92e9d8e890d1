package io.incumbent.platform.config.file;

import io.incumbent.platform.config.file.ConfigFile.Entry;
import io.incumbent.platform.config.file.Interpolation.InvalidValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a {@code .env} file in the syntax of Docker Compose. Unlike in Compose, a reference to an unset variable is an
 * error, because it may be a part of a password that contains a dollar sign.
 *
 * <p>An invalid line becomes an entry with an error. It may belong to another program, so {@link ConfigFileCheck}
 * decides whether it prevents startup.
 */
final class DotEnvFile {

    private static final String NAME = "\\h*(?:export\\h+)?(?<name>[\\w.\\[\\]-]+)\\h*[=:]\\h*+";
    private static final String SINGLE_QUOTED = "'(?<single>(?:[^'\\\\]++|\\\\.)*+)'";
    private static final String DOUBLE_QUOTED = "\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"";
    private static final String COMMENT = "\\h*(?:#[^\\n]*)?";
    private static final String QUOTED = "(?:" + SINGLE_QUOTED + "|" + DOUBLE_QUOTED + ")" + COMMENT;
    private static final String UNQUOTED = "(?!['\"])(?<unquoted>[^\\n]*)";

    /** Matches {@code NAME=value}. A quoted value can span several lines. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile(NAME + "(?:" + QUOTED + "|" + UNQUOTED + ")(?=\\n|\\z)", Pattern.DOTALL);

    /** Matches a blank line, a comment, or a name without a value. */
    private static final Pattern NO_ASSIGNMENT = Pattern.compile("\\h*(#.*|(export\\h+)?[\\w.-]*\\h*)");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(0[0-3][0-7]{2}|[abfnrtv$\"\\\\])");

    private DotEnvFile() {}

    static List<Entry> parse(List<String> lines, Map<String, String> environment) {
        var entries = new ArrayList<Entry>();
        var earlier = new HashMap<String, Entry>();
        var interpolation = new Interpolation(
                name -> Optional.ofNullable(environment.get(name)).or(() -> valueOf(earlier, name)));
        for (int start = 0; start < lines.size(); ) {
            if (NO_ASSIGNMENT.matcher(lines.get(start)).matches()) {
                start++;
                continue;
            }
            var entry = parseEntry(start + 1, lines.subList(start, lines.size()), interpolation);
            entries.add(entry);
            earlier.put(entry.key(), entry);
            start += entry.lines().size();
        }
        return entries;
    }

    /** Returns the value of an earlier entry. If that entry is invalid, so is every value that refers to it. */
    private static Optional<String> valueOf(Map<String, Entry> earlier, String name) {
        var entry = earlier.get(name);
        if (entry != null && entry.error().isPresent()) {
            throw new InvalidValueException("uses the value on line %d, which %s"
                    .formatted(entry.lineNumber(), entry.error().get()));
        }
        return Optional.ofNullable(entry).map(Entry::value);
    }

    /** Parses the assignment that starts on the first of the remaining lines. */
    private static Entry parseEntry(int lineNumber, List<String> rest, Interpolation interpolation) {
        var assignment = ASSIGNMENT.matcher(String.join("\n", rest));
        if (!assignment.lookingAt()) {
            var error = "is not written as NAME=value, or has unbalanced quotes. Put the value in single quotes, and"
                    + " write a single quote in it as \\'.";
            var name = ConfigFileCheck.intendedName(rest.getFirst());
            return new Entry(lineNumber, rest.subList(0, 1), name, "", Optional.of(error));
        }
        var lines = assignment.group().lines().toList();
        var name = assignment.group("name");
        try {
            return new Entry(lineNumber, lines, name, parseValue(assignment, interpolation), Optional.empty());
        } catch (InvalidValueException e) {
            return new Entry(lineNumber, lines, name, "", Optional.ofNullable(e.getMessage()));
        }
    }

    private static String parseValue(Matcher assignment, Interpolation interpolation) {
        if (assignment.group("single") != null) {
            return assignment.group("single").replace("\\'", "'");
        }
        if (assignment.group("double") != null) {
            return interpolation.apply(
                    ESCAPE.matcher(assignment.group("double")).replaceAll(DotEnvFile::unescape));
        }
        var withoutComment = assignment.group("unquoted").split(" #", 2)[0];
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
