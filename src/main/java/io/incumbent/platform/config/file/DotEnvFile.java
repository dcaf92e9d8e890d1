package io.incumbent.platform.config.file;

import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.config.file.ConfigFile.Entry;
import io.incumbent.platform.config.file.ConfigFile.Syntax;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads a {@code .env} file like Docker Compose, without changing the meaning of a file that already works.
 *
 * <p>Earlier versions read these files as properties files, in which quotes, {@code #} and {@code $} are ordinary
 * characters, for example in a password. The whole file is therefore read like Compose only if it has the
 * {@link #DIRECTIVE}, or a line that those versions rejected. Otherwise, {@link #supersedes} decides for each line.
 */
final class DotEnvFile {

    /** Selects the Compose syntax. It is a comment, so that the file stays valid for other readers, such as systemd. */
    static final String DIRECTIVE = "# syntax=compose";

    private static final Pattern SETTING_LINE =
            Pattern.compile("\\s*(?<export>export\\s+)?(?<name>[\\w.-]+)\\s*[=:]\\s*(?<value>.*)");
    private static final Pattern QUOTED_OR_COMMENTED = Pattern.compile("([\"']).*\\1\\s*|.* #.*");
    private static final Pattern NO_VALUE = Pattern.compile("\\h*(#.*|(export\\h+)?[\\w.-]*\\h*)");

    /** Matches text in which every dollar sign starts a variable reference, and that has no backslash. */
    private static final Pattern REFERENCES = Pattern.compile("(?:[^$\\\\]|\\$[{A-Za-z])*+");

    /** Like {@link #REFERENCES}, for secrets and free text. Requires braces, and forbids quotes, # and whitespace. */
    private static final Pattern BRACED_REFERENCES = Pattern.compile("(?:[^$\\\\'\"#\\s]|\\$\\{\\w+(?:}|:[-?]))*+");

    private DotEnvFile() {}

    static List<Entry> parse(List<String> lines, Map<String, String> environment) {
        boolean wholeFileIsCompose =
                lines.stream().anyMatch(line -> line.strip().equals(DIRECTIVE) || wasRejected(line, environment));
        var variables = new HashMap<String, String>();
        var entries = new ArrayList<Entry>();
        for (int start = 0; start < lines.size(); ) {
            var rest = lines.subList(start, lines.size());
            var assignment = Assignment.parse(
                    rest, name -> Optional.ofNullable(environment.getOrDefault(name, variables.get(name))));
            var entry = wholeFileIsCompose
                    ? composeEntry(start + 1, rest, assignment)
                    : propertiesOrComposeEntry(start + 1, rest, assignment);
            if (entry.isEmpty()) {
                start++;
                continue;
            }
            entries.add(entry.get());
            variables.put(entry.get().key(), entry.get().value());
            start += entry.get().lines().size();
        }
        return entries;
    }

    /** Returns whether earlier versions rejected the line. They checked only settings that the environment lacked. */
    private static boolean wasRejected(String line, Map<String, String> environment) {
        var setting = SETTING_LINE.matcher(line);
        if (!setting.matches()) {
            return false;
        }
        var name = setting.group("name");
        if (environment.containsKey(name) || !(SettingNames.isKey(name) || SettingNames.isVariable(name))) {
            return false;
        }
        // Quotes and comments were accepted only in secrets and free text, where they can be part of the value.
        return setting.group("export") != null
                || (QUOTED_OR_COMMENTED.matcher(setting.group("value")).matches() && !SettingNames.isLiteral(name));
    }

    private static Optional<Entry> composeEntry(int lineNumber, List<String> rest, Optional<Assignment> assignment) {
        if (assignment.isPresent()) {
            var found = assignment.get();
            var syntax = found.usesUnsetVariable() ? Syntax.COMPOSE_WITH_UNSET_VARIABLE : Syntax.COMPOSE;
            return Optional.of(new Entry(lineNumber, found.lines(), found.name(), found.value(), syntax));
        }
        var line = rest.getFirst();
        return NO_VALUE.matcher(line).matches()
                ? Optional.empty()
                : Optional.of(
                        new Entry(lineNumber, List.of(line), ConfigFileCheck.intendedName(line), "", Syntax.INVALID));
    }

    private static Optional<Entry> propertiesOrComposeEntry(
            int lineNumber, List<String> rest, Optional<Assignment> assignment) {
        try {
            var property = ConfigFile.parseProperty(lineNumber, rest);
            boolean useCompose =
                    property.isPresent() && assignment.isPresent() && supersedes(assignment.get(), property.get());
            if (!useCompose) {
                return property;
            }
        } catch (IllegalArgumentException _) {
            // The line is not valid in a properties file, so only the syntax of Compose can apply.
        }
        return composeEntry(lineNumber, rest, assignment);
    }

    /**
     * Returns whether to read a line like Compose rather than as a property. That is safe if both give the same value,
     * if the line starts with {@code export}, or if its only special syntax is references to variables that are set.
     */
    private static boolean supersedes(Assignment assignment, Entry property) {
        // The names differ for "export NAME=value", in which a properties file sees the key "export".
        if (!assignment.name().equals(property.key()) || assignment.value().equals(property.value())) {
            return true;
        }
        var onlyReferences = SettingNames.isLiteral(assignment.name()) ? BRACED_REFERENCES : REFERENCES;
        return !assignment.usesUnsetVariable()
                && onlyReferences.matcher(assignment.text()).matches();
    }
}
