package io.incumbent.run.process;

import io.incumbent.platform.os.StartupMemory;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the environment of the program and its health checks from that of Incumbent.
 *
 * <p>Some variables, such as {@code QUARKUS_*}, are meant for the program but would also affect Incumbent. In a
 * {@linkplain PortableLayout portable copy} of the binary, the entry point ({@code portable/entry.c}) hides them by
 * adding a prefix to their names. This class removes the prefix again.
 *
 * @param passSettings whether to keep Incumbent's settings, which contain passwords
 * @param portable whether Incumbent runs from a portable copy
 * @param credentials the names of the variables and system properties from which Incumbent has a store's password
 */
public record ProgramEnvironment(boolean passSettings, boolean portable, Set<String> credentials) {

    private static final String HIDDEN_PREFIX = "PROGRAM:";

    /** SmallRye Config accepts any case and any punctuation in a name, and a profile such as {@code _PROD_}. */
    private static final Pattern SETTING = Pattern.compile("(?i)([%_].*[\\W_])?incumbent[\\W_]");

    private static final Pattern QUARKUS_PASSWORD = Pattern.compile("QUARKUS_\\w*PASSWORD");

    /** The variables from which the JVM and the launcher script take options. */
    private static final Set<String> JAVA_OPTIONS =
            Set.of("JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /** Matches one option, in which quotes can enclose spaces. */
    private static final Pattern OPTION = Pattern.compile("(?:\"[^\"]*+\"|'[^']*+'|\\S)++");

    private static volatile Set<String> credentialsOfThisProcess = Set.of();

    public static ProgramEnvironment ofThisProcess(boolean passSettings) {
        return new ProgramEnvironment(passSettings, PortableLayout.current().isPresent(), credentialsOfThisProcess);
    }

    /**
     * Withholds the given credentials from now on, and erases all that is withheld from this process's entries in
     * {@code /proc}, which the program can read. Must be called before the program starts.
     *
     * <p>Making the process nondumpable would not stop a program that runs as root, and would keep the supervisor from
     * opening the pipes and the {@link InheritedFiles}.
     *
     * @throws IOException if the entries in {@code /proc} cannot be changed
     */
    public static void withhold(Set<String> credentials) throws IOException {
        credentialsOfThisProcess = Set.copyOf(credentials);
        var rules = ofThisProcess(/* passSettings= */ false);
        StartupMemory.eraseVariables(
                variable -> !rules.translate(variable).map(variable::endsWith).orElse(false));
        StartupMemory.maskArguments(rules::setsCredential);
    }

    /**
     * Returns a variable of this process as the program receives it, or empty if it is withheld.
     *
     * @param variable a name, followed by an equal sign and the value
     */
    public Optional<String> translate(String variable) {
        if (portable && variable.startsWith("QUARKUS_")) {
            return Optional.empty(); // The program's Quarkus variables are hidden, so this one is Incumbent's.
        }
        boolean hidden = portable && variable.startsWith(HIDDEN_PREFIX);
        var original = hidden ? variable.substring(HIDDEN_PREFIX.length()) : variable;
        if (passSettings) {
            return Optional.of(original);
        }
        var name = nameOf(variable);
        // A hidden Quarkus password belongs to the program. Its prefix keeps it from matching the last two conditions.
        if (SETTING.matcher(nameOf(original)).lookingAt()
                || QUARKUS_PASSWORD.matcher(name).lookingAt()
                || credentials.contains(name)) {
            return Optional.empty();
        }
        return Optional.of(JAVA_OPTIONS.contains(name) ? withoutCredentialOptions(original) : original);
    }

    /** Keeps the other options, such as the heap size, which may be meant for the program. */
    private String withoutCredentialOptions(String variable) {
        int start = variable.indexOf('=') + 1;
        return variable.substring(0, start)
                + OPTION.matcher(variable.substring(start))
                        .replaceAll(option ->
                                setsCredential(option.group()) ? "" : Matcher.quoteReplacement(option.group()));
    }

    private boolean setsCredential(String option) {
        var name = nameOf(option).replaceAll("[\"']", "");
        return name.startsWith("-D") && credentials.contains(name.substring("-D".length()));
    }

    private static String nameOf(String assignment) {
        return assignment.split("=", 2)[0];
    }

    /** Edits the map in place, because a {@link ProcessBuilder} keeps the exact bytes only of untouched variables. */
    public void applyTo(Map<String, String> environment) {
        var changed = new HashMap<String, String>();
        for (var entries = environment.entrySet().iterator(); entries.hasNext(); ) {
            var entry = entries.next();
            var variable = entry.getKey() + "=" + entry.getValue();
            var translated = translate(variable);
            if (!translated.equals(Optional.of(variable))) {
                translated.map(text -> text.split("=", 2)).ifPresent(pair -> changed.put(pair[0], pair[1]));
                entries.remove();
            }
        }
        environment.putAll(changed);
    }
}
