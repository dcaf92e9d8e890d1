package io.incumbent.run.process;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Derives the environment of the program and its health checks from that of Incumbent.
 *
 * @param passSettings whether to keep Incumbent's settings, which contain passwords
 * @param portable whether {@code portable/entry.c} has separated the program's Quarkus variables from Incumbent's
 */
public record ProgramEnvironment(boolean passSettings, boolean portable) {

    /** The prefix with which the entry point of a portable copy hides a variable from Incumbent. */
    private static final String HIDDEN = "PROGRAM:";

    private static final Pattern SETTING = Pattern.compile("INCUMBENT_|incumbent\\.");
    private static final Pattern QUARKUS_PASSWORD = Pattern.compile("QUARKUS_\\w*PASSWORD");

    public static ProgramEnvironment ofThisProcess(boolean passSettings) {
        return new ProgramEnvironment(passSettings, PortableLayout.current().isPresent());
    }

    /**
     * Returns a variable of this process as the program gets it, or empty if it does not.
     *
     * @param variable a name, optionally followed by an equal sign and the value
     */
    public Optional<String> translate(String variable) {
        if (portable && variable.startsWith("QUARKUS_")) {
            return Optional.empty();
        }
        var original = portable && variable.startsWith(HIDDEN) ? variable.substring(HIDDEN.length()) : variable;
        // A hidden Quarkus password belongs to the program, so that pattern is matched before the prefix is removed.
        boolean isSetting = SETTING.matcher(original).lookingAt()
                || QUARKUS_PASSWORD.matcher(variable).lookingAt();
        return isSetting && !passSettings ? Optional.empty() : Optional.of(original);
    }

    /** Changes the environment of a {@link ProcessBuilder}, which keeps the exact bytes only of untouched variables. */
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
