package io.incumbent.platform.config.file;

import io.incumbent.platform.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the lines of a {@code .env} file that systemd's {@code EnvironmentFile=} reads differently than Incumbent. */
final class SystemdSyntax {

    /** systemd ignores a line with {@code export}, a colon, a dot in the name, or a byte order mark. */
    private static final String NAME = "[ \\t]*[A-Za-z_]\\w*[ \\t]*=[ \\t]*+";

    /** systemd replaces neither references nor {@code $$}. */
    private static final String PLAIN_DOLLAR_SIGN = "\\$(?![${A-Za-z_])";

    /** Both readers unescape {@code \"}, {@code \\} and {@code \$}. Only one of them knows the excluded escapes. */
    private static final String SHARED_ESCAPE = "\\\\[^abfnrtv0`\\n]";

    private static final String SINGLE_QUOTED = "'[^']*'";
    private static final String DOUBLE_QUOTED = "\"(?:[^\"\\\\$]|" + SHARED_ESCAPE + "|" + PLAIN_DOLLAR_SIGN + ")*+\"";

    /** Without quotes, systemd removes backslashes, and keeps a comment as a part of the value. */
    private static final String UNQUOTED = "(?!['\"])(?:[^\\\\$ ]| (?!#)|" + PLAIN_DOLLAR_SIGN + ")*+";

    /** Matches the assignments on which both readers agree. */
    private static final Pattern SHARED_SYNTAX =
            Pattern.compile(NAME + "(?:" + SINGLE_QUOTED + "|" + DOUBLE_QUOTED + "|" + UNQUOTED + ")[ \\t]*");

    /** Before version 254, systemd continues a comment that ends with a backslash on the next line. */
    private static final Pattern CONTINUED_COMMENT = Pattern.compile("\\s*[#;].*\\\\");

    private SystemdSyntax() {}

    /** Returns a warning for each such line. It does not quote the line, which may contain a secret. */
    static List<String> findDifferences(ConfigFile file) {
        var lines = linesWithByteOrderMark(file);
        var warnings = new ArrayList<String>();
        for (var entry : file.entries()) {
            int start = entry.lineNumber() - 1;
            var text =
                    String.join("\n", lines.subList(start, start + entry.lines().size()));
            boolean isCommentedOut =
                    start > 0 && CONTINUED_COMMENT.matcher(lines.get(start - 1)).matches();
            boolean differs = isCommentedOut || !SHARED_SYNTAX.matcher(text).matches();
            if (differs && !entry.key().isEmpty()) { // Both ignore a line without a name.
                warnings.add("%s, line %d: systemd reads this line differently. If a unit loads the file, write"
                                .formatted(file.path(), entry.lineNumber())
                        + " NAME='value', without export, a variable reference, a comment after the value, a backslash"
                        + " at the end of the previous line, or a byte order mark.");
            }
        }
        return warnings;
    }

    private static List<String> linesWithByteOrderMark(ConfigFile file) {
        try {
            return Files.readAllLines(file.path());
        } catch (IOException e) {
            throw ConfigFile.unreadable(file.path(), TextFile.describe(e));
        }
    }
}
