package io.incumbent.run.crontab;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the readable part of a job's default name, which is the program or script that does the work. Names appear in
 * metrics and alerts, so an argument is used only where it is known to be a program. A change to these rules renames
 * jobs, and separates them from their history.
 */
final class ProgramName {

    private static final String FALLBACK = "job";
    private static final int MAX_LENGTH = 40;
    private static final int MAX_DEPTH = 10;

    /** Commands that only prepare for the work, or decide whether to do it. */
    private static final Set<String> PREPARATIONS = Set.of(
            ".", ":", "[", "[[", "cd", "command", "done", "exit", "export", "false", "fi", "for", "mkdir", "set",
            "sleep", "source", "test", "true", "type", "ulimit", "umask", "unset", "which", "}");

    /** Their first word is followed by data, which cannot be told apart from commands without a full parser. */
    private static final Set<String> UNPARSED = Set.of("case", "function");

    private static final Set<String> KEYWORDS = Set.of("!", "{", "do", "elif", "else", "if", "then", "until", "while");

    private static final Pattern ASSIGNMENT = Pattern.compile("\\w++\\+?=");
    private static final Pattern SHELL = Pattern.compile("(?:a|ba|da|k|z)?sh");
    private static final Pattern INTERPRETER = Pattern.compile("(?:python|perl|ruby|php|node|Rscript|java)[\\d.]*");

    /** Options of shells and interpreters that are followed by neither a value nor code. */
    private static final Pattern SHELL_FLAG = Pattern.compile("-[eluvx]+|--login");

    private static final Pattern INTERPRETER_FLAG = Pattern.compile("-[BOfmquw]|-jar|-[DX].+");
    private static final Pattern COMMAND_OPTION = Pattern.compile("-[eluvx]*c");
    private static final Pattern EXTENSION = Pattern.compile("\\.(?:sh|bash|py|pl|rb|php|phar|[cm]?js|R|jar)$");

    private ProgramName() {}

    static String of(String command) {
        return ofScript(command, 0).orElse(FALLBACK);
    }

    private static Optional<String> ofScript(String script, int depth) {
        for (var words : ShellWords.split(script)) {
            var command = withoutPrefix(words);
            if (command.isEmpty() || PREPARATIONS.contains(baseName(command.getFirst()))) {
                continue;
            }
            return UNPARSED.contains(command.getFirst()) ? Optional.empty() : ofCommand(command, depth);
        }
        return Optional.empty();
    }

    private static List<String> withoutPrefix(List<String> words) {
        return words.stream()
                .dropWhile(word ->
                        KEYWORDS.contains(word) || ASSIGNMENT.matcher(word).lookingAt())
                .toList();
    }

    private static Optional<String> ofCommand(List<String> words, int depth) {
        if (words.isEmpty() || depth > MAX_DEPTH) {
            return Optional.empty();
        }
        var program = baseName(words.getFirst());
        var arguments = words.subList(1, words.size());
        Optional<String> inner;
        if (SHELL.matcher(program).matches()) {
            inner = ofWrapped(skip(SHELL_FLAG, arguments), depth);
        } else if (INTERPRETER.matcher(program).matches()) {
            inner = skip(INTERPRETER_FLAG, arguments).stream().findFirst().flatMap(ProgramName::stemOf);
        } else {
            inner = Wrapper.named(program).flatMap(wrapper -> ofWrapped(wrapper.unwrap(arguments), depth));
        }
        return inner.or(() -> stemOf(words.getFirst()));
    }

    private static Optional<String> ofWrapped(List<String> words, int depth) {
        if (words.size() > 1 && COMMAND_OPTION.matcher(words.getFirst()).matches()) {
            return ofScript(words.get(1), depth + 1);
        }
        return ofCommand(withoutPrefix(words), depth + 1);
    }

    private static List<String> skip(Pattern flag, List<String> arguments) {
        return arguments.stream().dropWhile(flag.asMatchPredicate()).toList();
    }

    private static String baseName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns empty for an option, and for a word that is not just a path. */
    private static Optional<String> stemOf(String path) {
        var name = baseName(path);
        if (path.startsWith("-") || path.contains("=") || path.contains(":") || name.contains("$")) {
            return Optional.empty();
        }
        var stem = EXTENSION
                .matcher(name)
                .replaceFirst("")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9._]+", "-");
        var trimmed = stem.substring(0, Math.min(stem.length(), MAX_LENGTH)).replaceAll("^[-._]+|[-._]+$", "");
        return Optional.of(trimmed).filter(text -> !text.isEmpty());
    }
}
