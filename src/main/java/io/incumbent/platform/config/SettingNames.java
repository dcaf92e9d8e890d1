package io.incumbent.platform.config;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps the names that users write, as keys or as environment variables, to configuration keys. */
public final class SettingNames {

    private static final int MAX_TYPOS = 2;

    private static final int MAX_SUGGESTIONS = 3;
    private static final Pattern PUNCTUATION = Pattern.compile("[^A-Za-z0-9*]");
    /** Matches the profile in {@code %prod.incumbent.x} or {@code _PROD_INCUMBENT_X}. */
    private static final Pattern PROFILE = Pattern.compile("^(%[^.]+\\.|_\\w+?_(?=(?i:incumbent|quarkus)_))");

    private static final Pattern LIST_INDEX = Pattern.compile("(\\[\\d+]|_\\d+_?)$");
    /** Matches the user-defined segment, such as {@code github} in {@code incumbent.sources.github.secret}. */
    private static final Pattern NAME_IN_KEY =
            Pattern.compile("(?<=^incumbent\\.(schedules|sources)\\.)(\"[^\"]+\"|[^.]+)");

    private static final Pattern NAME_IN_VARIABLE = Pattern.compile("(?<=^INCUMBENT_(SCHEDULES|SOURCES)_)[A-Z0-9]+");
    private static final Pattern SECRET = Pattern.compile("(?i).*(password|secrets?|authorization|tokens?)");
    private static final Pattern FREE_TEXT = Pattern.compile("(?i).*(prefix|separator|body|signed|format|headers)");

    private static final Pattern KNOWN_PREFIX = Pattern.compile("(?i)(incumbent|quarkus).*");

    /** The Quarkus keys that users would expect to have Incumbent's prefix. */
    private static final List<String> QUARKUS_KEYS =
            List.of("quarkus.http.host", "quarkus.http.port", "quarkus.log.level", "quarkus.redis.password");

    private static final Set<String> VARIABLES =
            ConfigKeys.ALL.stream().map(SettingNames::toVariable).collect(Collectors.toUnmodifiableSet());

    private SettingNames() {}

    /** Returns the name of the environment variable for a key. */
    public static String toVariable(String key) {
        return PUNCTUATION.matcher(key).replaceAll("_").toUpperCase(Locale.ROOT);
    }

    /** Like {@link #toVariable}, but without the profile prefix and the list index. */
    public static String toBaseVariable(String name) {
        return toVariable(baseName(name));
    }

    /** Returns the advice for a name that is not a setting, with suggestions as variable names or as keys. */
    public static String hint(String name, boolean asVariable) {
        var keys = similarKey(name)
                .or(() -> misspelledQuarkusKey(name))
                .map(List::of)
                .orElseGet(() -> keysWithSameEnding(name));
        if (keys.isEmpty() || keys.size() > MAX_SUGGESTIONS) {
            return "Check the spelling; see docs/reference/configuration.md for all settings.";
        }
        return keys.stream()
                .map(key -> asVariable ? toVariable(key) : key)
                .collect(Collectors.joining(" or ", "Did you mean ", "?"));
    }

    /** Returns a warning if fixing this ignored setting would change the election group, or else an empty string. */
    public static String caution(String name) {
        return toVariable(name).endsWith("_GROUP")
                ? " Each group elects its own leader, so stop all instances before you move them to another group."
                : "";
    }

    /** Returns the common Quarkus key that is one typo away from the name. Such a name is never a valid key. */
    static Optional<String> misspelledQuarkusKey(String name) {
        return QUARKUS_KEYS.stream()
                .filter(key -> Spelling.distance(toBaseVariable(name), toVariable(key)) == 1)
                .findFirst();
    }

    /**
     * Finds the keys that end like the name, as {@code incumbent.election.ttl} does for {@code incumbent.ttl}. A key
     * may also have "name" as an extra last word.
     */
    private static List<String> keysWithSameEnding(String name) {
        var words = toBaseVariable(name).replaceFirst("^[^_]*", ""); // INCUMBENT_TTL becomes _TTL.
        var ending = Pattern.compile("\\w+" + Pattern.quote(words) + "(_?NAME)?");
        return Stream.concat(ConfigKeys.ALL.stream(), QUARKUS_KEYS.stream())
                .filter(key -> ending.matcher(toVariable(key)).matches())
                .sorted()
                .toList();
    }

    /** Returns whether the name starts like an Incumbent or Quarkus setting. */
    public static boolean hasKnownPrefix(String name) {
        return KNOWN_PREFIX.matcher(baseName(name)).matches();
    }

    /** Removes the profile prefix and the list index. */
    public static String baseName(String name) {
        return LIST_INDEX.matcher(PROFILE.matcher(name).replaceFirst("")).replaceFirst("");
    }

    /** Returns whether the name is an Incumbent key, in its exact spelling. */
    public static boolean isKey(String name) {
        var key = NAME_IN_KEY.matcher(baseName(name)).replaceFirst("*");
        return ConfigKeys.ALL.contains(key);
    }

    /** Returns whether the name is the environment variable for an Incumbent key. */
    public static boolean isVariable(String name) {
        var variable = NAME_IN_VARIABLE.matcher(toBaseVariable(name)).replaceFirst("*");
        return name.matches("\\w+") && VARIABLES.contains(variable);
    }

    /** Returns the key that differs from the name only in case, in punctuation, or by a typo. */
    public static Optional<String> similarKey(String name) {
        var letters = letters(NAME_IN_VARIABLE.matcher(toBaseVariable(name)).replaceFirst("*"));
        return ConfigKeys.ALL.stream()
                .filter(key -> Math.abs(letters(key).length() - letters.length()) <= MAX_TYPOS)
                .filter(key -> Spelling.distance(letters, letters(key)) <= MAX_TYPOS)
                .min(Comparator.comparingInt((String key) -> Spelling.distance(letters, letters(key)))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Returns whether the value of a setting is a password, a token or another secret. */
    public static boolean isSecret(String name) {
        return SECRET.matcher(baseName(name)).matches();
    }

    /** Returns whether any character can be a meaningful part of the value, including quotes and whitespace. */
    public static boolean isLiteral(String name) {
        boolean isForeign = !toBaseVariable(name).matches("(INCUMBENT|QUARKUS)_.*");
        return isForeign || isSecret(name) || isFreeText(name);
    }

    static boolean isFreeText(String name) {
        return FREE_TEXT.matcher(baseName(name)).matches();
    }

    private static String letters(String name) {
        return name.replace(".", "").replace("-", "").replace("_", "");
    }
}
