package io.incumbent.platform.database.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed text of a {@link SqlStatement}.
 *
 * @param text the SQL without comments, and with a {@code ?} placeholder instead of each named parameter
 * @param parameters the name of each placeholder. A name appears once for every use.
 */
record SqlText(String text, List<String> parameters, int statementCount) {

    /**
     * Matches named parameters and statement separators. It also matches casts, quoted text and comments, because a
     * colon or semicolon in them has no meaning. The last alternatives match the text that {@link #parse} rejects.
     */
    private static final Pattern TOKEN = Pattern.compile("""
              (?<verbatim> :: | \\b[Ee]'(?:[^'\\\\]++|\\\\.|'')*+' | '[^']*+' | "[^"]*+"
                         | (?<!\\w)(?<tag>\\$\\w*\\$) .*? \\k<tag> )
            | (?<lineComment> ^\\h*--[^\\n]*\\n | \\h*--[^\\n]* )
            | /\\* (?<blockComment>.*?) \\*/
            | (?<![\\w)]) : (?<parameter>[A-Za-z_]\\w*)
            | (?<separator>;)
            | [?'"] | /\\* | (?<!\\w)\\$
            """, Pattern.COMMENTS | Pattern.DOTALL | Pattern.MULTILINE);

    private static final Pattern WRITE =
            Pattern.compile("(?i)\\b(?:INSERT\\s+INTO|DELETE\\s+FROM|MERGE\\s+INTO|UPDATE(?:\\s+\\S+){1,3}\\s+SET)\\b");

    static SqlText parse(String sql) {
        var parameters = new ArrayList<String>();
        var replaced = TOKEN.matcher(sql).replaceAll(token -> {
            if (token.group("parameter") != null) {
                parameters.add(token.group("parameter"));
                return "?";
            } else if (token.group("verbatim") != null || token.group("separator") != null) {
                return Matcher.quoteReplacement(token.group());
            } else if (token.group("lineComment") != null) {
                return "";
            } else if (token.group("blockComment") != null
                    && !token.group("blockComment").contains("/*")) {
                return " ";
            }
            throw new IllegalArgumentException(
                    "positional parameter, unclosed quote, or unclosed or nested comment at: "
                            + sql.substring(token.start()));
        });
        var text = replaced.strip().replaceFirst(";$", "");
        long separators = TOKEN.matcher(text)
                .results()
                .filter(token -> token.group().equals(";"))
                .count();
        return new SqlText(text, List.copyOf(parameters), (int) separators + 1);
    }

    boolean changesRows() {
        return WRITE.matcher(text).find();
    }

    /** Joins two completely bound statements, whose parameter names are no longer needed. */
    SqlText followedBy(SqlText next) {
        return new SqlText(text + ";\n" + next.text, List.of(), statementCount + next.statementCount);
    }

    /** Returns the text with one expression for each placeholder. A quoted question mark is not a placeholder. */
    String replacePlaceholders(List<String> expressions) {
        var remaining = expressions.iterator();
        return TOKEN.matcher(text)
                .replaceAll(token ->
                        Matcher.quoteReplacement(token.group().equals("?") ? remaining.next() : token.group()));
    }
}
