package io.incumbent.run.process;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
 */
public record ProgramEnvironment(boolean passSettings, boolean portable) {

    private static final String HIDDEN_PREFIX = "PROGRAM:";

    private static final Pattern SETTING = Pattern.compile("INCUMBENT_|incumbent\\.");
    private static final Pattern QUARKUS_PASSWORD = Pattern.compile("QUARKUS_\\w*PASSWORD");

    public static ProgramEnvironment ofThisProcess(boolean passSettings) {
        return new ProgramEnvironment(passSettings, PortableLayout.current().isPresent());
    }

    /**
     * Returns a variable of this process as the program receives it, or empty if it is withheld.
     *
     * @param variable a name, optionally followed by an equal sign and the value
     */
    public Optional<String> translate(String variable) {
        if (portable && variable.startsWith("QUARKUS_")) {
            return Optional.empty(); // The program's Quarkus variables are hidden, so this one is Incumbent's.
        }
        boolean hidden = portable && variable.startsWith(HIDDEN_PREFIX);
        var original = hidden ? variable.substring(HIDDEN_PREFIX.length()) : variable;
        // A hidden Quarkus password belongs to the program. Its prefix keeps it from matching QUARKUS_PASSWORD.
        boolean isSetting = SETTING.matcher(original).lookingAt()
                || QUARKUS_PASSWORD.matcher(variable).lookingAt();
        return isSetting && !passSettings ? Optional.empty() : Optional.of(original);
    }

    /** Edits the map in place, because a {@link ProcessBuilder} keeps the exact bytes only of untouched variables. */
    public void applyTo(Map<String, String> environment) {
        var restored = new HashMap<String, String>();
        for (var entries = environment.entrySet().iterator(); entries.hasNext(); ) {
            var entry = entries.next();
            var name = translate(entry.getKey());
            if (!name.equals(Optional.of(entry.getKey()))) {
                name.ifPresent(original -> restored.put(original, entry.getValue()));
                entries.remove();
            }
        }
        environment.putAll(restored);
    }
}
