package io.incumbent.documentation;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Splits commands into words, as both bash and zsh do when the commands are pasted into a terminal. Rejects syntax that
 * the two shells interpret differently. For example, zsh treats {@code ?} and {@code [} as glob patterns that must
 * match a file, and {@code #} as an ordinary word.
 */
final class ShellCommands {

    private static final Pattern WORD = Pattern.compile("\\G *((?:'[^']*'|\"[^\"]*\"|[^ '\"])+) *");
    private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"([^\"]*)\"");
    private static final Pattern NEEDS_QUOTING = Pattern.compile("[?*\\[\\]{}()<>|&;#!$`~^\\\\]|^=");

    private ShellCommands() {}

    /**
     * Returns the commands in a code block that run the given program, each split into words.
     *
     * @throws IllegalArgumentException if a special character is not quoted or a quote is not closed
     */
    static List<List<String>> find(String program, String block) {
        return block.replace("\\\n", " ")
                .lines()
                .filter(line -> line.strip().startsWith(program + " "))
                .map(ShellCommands::words)
                .toList();
    }

    private static List<String> words(String line) {
        var words = new ArrayList<String>();
        var matcher = WORD.matcher(line);
        int end = 0;
        while (matcher.find()) {
            end = matcher.end();
            var unquoted =
                    NEEDS_QUOTING.matcher(QUOTED.matcher(matcher.group(1)).replaceAll(""));
            if (unquoted.find()) {
                throw new IllegalArgumentException("%s must be quoted in: %s".formatted(unquoted.group(), line));
            }
            words.add(QUOTED.matcher(matcher.group(1)).replaceAll("$1$2"));
        }
        if (end < line.length()) {
            throw new IllegalArgumentException("unterminated quote in: " + line);
        }
        return words;
    }
}
