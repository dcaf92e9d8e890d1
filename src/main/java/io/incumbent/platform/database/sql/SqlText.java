package io.incumbent.platform.database.sql;

import io.incumbent.platform.config.Resources;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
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

    /** Returns the text that follows the line {@code -- name: <name>} in a file of the resource directory sql. */
    static String readSection(String file, String name) {
        var sections = Arrays.stream(Resources.readString("/sql/" + file).split("(?m)^-- name: "))
                .filter(section -> section.lines().limit(1).anyMatch(name::equals))
                .toList();
        if (sections.size() != 1) {
            throw new IllegalArgumentException(file + " has " + sections.size() + " statements named " + name);
        }
        return sections.getFirst().substring(name.length());
    }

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
        return new SqlText(
                text, List.copyOf(parameters), findUnquoted(text, ";").size() + 1);
    }

    boolean changesRows() {
        return WRITE.matcher(text).find();
    }

    /** Joins two completely bound statements, whose parameter names are no longer needed. */
    SqlText followedBy(SqlText next) {
        return new SqlText(text + ";\n" + next.text, List.of(), statementCount + next.statementCount);
    }

    /** Returns the SQL before, between and after the placeholders. */
    List<String> fragments() {
        var fragments = new ArrayList<String>();
        int start = 0;
        for (var placeholder : findUnquoted(text, "?")) {
            fragments.add(text.substring(start, placeholder.start()));
            start = placeholder.end();
        }
        fragments.add(text.substring(start));
        return fragments;
    }

    private static List<MatchResult> findUnquoted(String text, String symbol) {
        return TOKEN.matcher(text)
                .results()
                .filter(token -> token.group().equals(symbol))
                .toList();
    }
}
