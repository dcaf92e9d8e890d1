package io.incumbent.platform.config.file;

import io.incumbent.platform.config.EnvironmentCheck;
import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.config.file.ConfigFile.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds the lines of a configuration file that look like settings, but would be ignored or misread.
 * Messages never include values, which may be secrets.
 */
final class ConfigFileCheck {

    /** Captures the name that a line is meant to set, skipping export, -D and punctuation. */
    private static final Pattern INTENDED_NAME =
            Pattern.compile("(?i)(?:export\\s+|-D|[-\\s\"'`\\[{])*+((?:%[\\w,-]+\\.)?[\\w.\\p{Pd}]+(?:\\[\\d+])?)");

    /** Matches a line that sets an Incumbent or Quarkus key, with an optional export or profile prefix. */
    private static final Pattern SETTING_LINE =
            Pattern.compile("(?i)\\W*(export\\s+|[\\w,-]+[._])?(incumbent|quarkus)[._][\\w.-]+\\s*(=|:\\s).*");

    /** Matches a name that seems to run into its secret value, such as {@code incumbent.database.passwordhunter2}. */
    private static final Pattern NAME_WITH_SECRET = Pattern.compile("(?i).*(password|secret|token)[^s_.-].*");

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([\\w.-]+)}");

    /** A problem with the setting {@code name}. A fatal problem prevents startup; any other is a warning. */
    record Problem(String name, boolean fatal, String message) {
        /** The name in a problem that may affect every setting. */
        static final String ANY_SETTING = "";
    }

    private final ConfigFile file;
    private final Set<String> referenced;
    private final Map<String, String> environment;
    private final Predicate<String> isDefined;
    private final Map<String, Entry> seen = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    /**
     * @param referenced the names that <code>${name}</code> expressions refer to, in environment variable form
     * @param isDefined whether a name is set in the environment or in any file
     */
    ConfigFileCheck(
            ConfigFile file, Set<String> referenced, Map<String, String> environment, Predicate<String> isDefined) {
        this.file = file;
        this.referenced = referenced;
        this.environment = environment;
        this.isDefined = isDefined;
    }

    List<Problem> findProblems() {
        file.entries().forEach(this::checkEntry);
        return problems;
    }

    /** Returns the name that a line is meant to set, or an empty string for a comment or a blank line. */
    static String intendedName(String line) {
        var matcher = INTENDED_NAME.matcher(line.replaceAll("\\p{Cf}", "").replaceAll("\\p{Z}", " "));
        return matcher.lookingAt() ? matcher.group(1) : "";
    }

    private void checkEntry(Entry entry) {
        if (!file.dotEnv()) {
            checkContinuationLines(entry);
        }
        // For "export incumbent.x=1" in a properties file, the parser reads the key "export", not the intended name.
        var parsedKey = entry.key();
        var intendedName = intendedName(entry.lines().getFirst());
        // Skip a line without a name, and a .env line that the environment overrides, as when a shell has loaded it.
        if (intendedName.isEmpty() || (file.dotEnv() && environment.containsKey(intendedName))) {
            return;
        }
        if (file.dotEnv()) {
            checkVariableName(entry);
        }
        if (isSetting(parsedKey)) {
            checkValue(entry);
            checkDuplicate(entry);
        } else if (isReferenced(parsedKey)) {
            checkValue(entry);
        } else if (isSetting(intendedName) || isReferenced(intendedName)) {
            // The name is valid, so the characters around it caused the parser to read a different key.
            report(entry, intendedName, /* fatal= */ true, describeMisreadKey(entry));
        } else if (!file.dotEnv()) {
            checkUnknownKey(entry, intendedName);
        }
    }

    /** Applies the rules for the environment, so that the result is the same if systemd loads the file. */
    private void checkVariableName(Entry entry) {
        var name = entry.key();
        var variable = Map.of(name, entry.value());
        var setting = SettingNames.similarKey(name).orElse(name);
        var error = EnvironmentCheck.findUnknownVariable(variable);
        if (error.isPresent()) {
            var withoutName = "unknown setting. " + SettingNames.hint(name, /* asVariable= */ true);
            report(entry, setting, /* fatal= */ true, mayIncludeValue(entry, name) ? withoutName : error.get());
        } else if (!mayIncludeValue(entry, name)) {
            EnvironmentCheck.findIgnoredVariables(variable)
                    .forEach(warning -> report(entry, setting, /* fatal= */ false, warning));
        }
    }

    /** Finds settings that have become part of a value, because the previous line ends with a backslash. */
    private void checkContinuationLines(Entry entry) {
        for (int i = 1; i < entry.lines().size(); i++) {
            var line = entry.lines().get(i);
            if (SETTING_LINE.matcher(line).matches()) {
                int lineWithBackslash = entry.lineNumber() + i - 1;
                var cause = "the backslash at the end of the line makes the next setting part of this value."
                        + " Remove the backslash, or write a literal backslash as \\\\.";
                var message = ConfigFile.errorMessage(file.path(), lineWithBackslash, cause);
                problems.add(new Problem(intendedName(line), /* fatal= */ true, message));
            }
        }
    }

    private boolean isReferenced(String name) {
        return referenced.contains(SettingNames.toVariable(name));
    }

    private boolean isSetting(String key) {
        var baseName = SettingNames.baseName(key);
        return SettingNames.isKey(key)
                || baseName.matches("quarkus\\.[!-~]+")
                || (file.dotEnv() && (SettingNames.isVariable(key) || baseName.matches("(?i)quarkus_\\w+")));
    }

    private void checkUnknownKey(Entry entry, String name) {
        var baseName = SettingNames.baseName(name);
        var similar = SettingNames.similarKey(name);
        if (baseName.matches("(?i)incumbent|quarkus")) {
            var cause = "YAML, JSON and INI sections are not supported. Write one key=value pair per line.";
            report(entry, Problem.ANY_SETTING, /* fatal= */ true, cause);
        } else if (similar.isPresent() || SettingNames.hasKnownPrefix(name)) {
            var cause = mayIncludeValue(entry, name) ? "unknown setting. " : "unknown setting " + name + ". ";
            var hint = SettingNames.hint(name, /* asVariable= */ false);
            report(entry, similar.orElse(name), /* fatal= */ true, cause + hint);
        } else if (SettingNames.isKey("incumbent." + baseName)) {
            var hint = "%s is ignored. Did you mean incumbent.%s?".formatted(name, baseName);
            report(entry, name, /* fatal= */ false, hint + SettingNames.caution(name));
        }
    }

    /** Returns whether a missing separator may have made the value part of the name, which must then not be shown. */
    private static boolean mayIncludeValue(Entry entry, String name) {
        boolean hasSeparator = Pattern.compile(Pattern.quote(name) + "\\s*[=:]")
                .matcher(entry.lines().getFirst())
                .find();
        return !hasSeparator || NAME_WITH_SECRET.matcher(name).matches();
    }

    private static String describeMisreadKey(Entry entry) {
        return entry.lines()
                .getFirst()
                .split("=", 2)[0]
                .chars()
                .filter(character -> character > '~')
                .mapToObj("the key contains an invisible or invalid character (U+%04X). Retype the key."::formatted)
                .findFirst()
                .orElse("the line must start with the key. Write key=value, without 'export' or quotes.");
    }

    private void checkDuplicate(Entry entry) {
        var earlier = seen.put(file.dotEnv() ? SettingNames.toVariable(entry.key()) : entry.key(), entry);
        if (earlier != null && !earlier.value().strip().equals(entry.value().strip())) {
            var cause = "%s is already set to a different value on line %d. Remove one of the lines."
                    .formatted(entry.key(), earlier.lineNumber());
            report(entry, entry.key(), /* fatal= */ true, cause);
        }
    }

    private void checkValue(Entry entry) {
        var subject = "the value of " + entry.key() + " ";
        entry.error().ifPresent(error -> report(entry, entry.key(), /* fatal= */ true, subject + error));
        var reference = REFERENCE.matcher(entry.value().strip());
        boolean isPropertiesSecret = !file.dotEnv() && SettingNames.isSecret(entry.key());
        if (isPropertiesSecret && reference.matches() && !isDefined.test(reference.group(1))) {
            // The reference itself would be the secret, which anyone could guess.
            report(entry, entry.key(), /* fatal= */ true, subject + "refers to a variable that is not set. Set it.");
        }
    }

    private void report(Entry entry, String name, boolean fatal, String cause) {
        var message = fatal
                ? ConfigFile.errorMessage(file.path(), entry.lineNumber(), cause)
                : "%s, line %d: %s".formatted(file.path(), entry.lineNumber(), cause);
        problems.add(new Problem(name, fatal, message));
    }
}
