package io.incumbent.run.crontab;

import java.util.ArrayList;
import java.util.List;

/** Splits a shell command into its simple commands and their words, accurately enough to find a program's name. */
final class ShellWords {

    /** Replaces a command substitution, whose result is unknown. */
    private static final char SUBSTITUTION = '$';

    private final String text;
    private final List<List<String>> commands = new ArrayList<>();
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private int index;
    private boolean inWord;
    private boolean inRedirection;

    private ShellWords(String text) {
        this.text = text;
    }

    /** The result has no quotes, comments or redirections. */
    static List<List<String>> split(String text) {
        var splitter = new ShellWords(text);
        while (splitter.index < text.length()) {
            splitter.next();
        }
        splitter.endCommand();
        return splitter.commands;
    }

    private void next() {
        char c = text.charAt(index++);
        switch (c) {
            case ' ', '\t' -> endWord();
            case ';', '&', '|', '(', ')' -> endCommand();
            case '<', '>' -> startRedirection();
            case '\'' -> {
                int end = endOfSingleQuotes();
                word.append(text, index, end);
                index = end + 1;
                inWord = true;
            }
            case '"' -> {
                while (index < text.length() && text.charAt(index) != '"') {
                    append(text.charAt(index++));
                }
                index++;
                inWord = true;
            }
            default -> {
                if (c == '#' && !inWord) {
                    index = text.length();
                } else {
                    append(c);
                }
            }
        }
    }

    private int endOfSingleQuotes() {
        int end = text.indexOf('\'', index);
        return end < 0 ? text.length() : end;
    }

    private void append(char c) {
        inWord = true;
        if (c == '\\' && index < text.length()) {
            word.append(text.charAt(index++));
        } else if (c == '`') {
            int end = text.indexOf('`', index);
            index = end < 0 ? text.length() : end + 1;
            word.append(SUBSTITUTION);
        } else if (c == '$' && (text.startsWith("(", index) || text.startsWith("{", index))) {
            skipBrackets();
            word.append(SUBSTITUTION);
        } else {
            word.append(c);
        }
    }

    private void skipBrackets() {
        char open = text.charAt(index);
        char close = open == '(' ? ')' : '}';
        int depth = 0;
        do {
            char c = text.charAt(index++);
            if (c == open) {
                depth++;
            } else if (c == close) {
                depth--;
            } else if (c == '\\') {
                index++;
            } else if (c == '\'' || c == '"') {
                int end = text.indexOf(c, index);
                index = end < 0 ? text.length() : end + 1;
            }
        } while (depth > 0 && index < text.length());
    }

    private void startRedirection() {
        if (word.chars().allMatch(Character::isDigit)) { // The number of a file descriptor
            inWord = false;
        }
        endWord();
        while (index < text.length() && "<>&|".indexOf(text.charAt(index)) >= 0) {
            index++;
        }
        inRedirection = true;
    }

    private void endWord() {
        if (inWord) {
            if (!inRedirection) {
                words.add(word.toString());
            }
            inRedirection = false;
        }
        word.setLength(0);
        inWord = false;
    }

    private void endCommand() {
        endWord();
        inRedirection = false;
        if (!words.isEmpty()) {
            commands.add(List.copyOf(words));
            words.clear();
        }
    }
}
