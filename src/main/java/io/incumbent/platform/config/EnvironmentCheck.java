package io.incumbent.platform.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Detects environment variables that look like Incumbent settings but match no key. SmallRye Config rejects unknown
 * keys in files and on the command line, but ignores them in the environment, which is shared with other programs.
 * Without this check, a misspelled {@code INCUMBENT_ELECTION_TTL} would be silently ignored. The same rules apply
 * to the variables in a {@code .env} file.
 */
public final class EnvironmentCheck {

    /**
     * Matches the variables that Kubernetes injects into a pod for each Service. For a Service with a name such as
     * {@code incumbent-redis}, they look like Incumbent settings.
     */
    private static final Pattern KUBERNETES_SERVICE_LINK =
            Pattern.compile("\\w+_SERVICE_(HOST|PORT(_\\w+)?)=.*|\\w+_PORT(_\\d+_\\w+)?=(tcp|udp|sctp)://.*"
                    + "|\\w+_PORT_\\d+_(TCP|UDP|SCTP)_(PROTO|PORT|ADDR)=.*");

    /** The variables that {@code incumbent run} passes to its program, which may in turn start Incumbent. */
    private static final Set<String> SET_BY_RUN_COMMAND = Set.of(
            "INCUMBENT_TERM", "INCUMBENT_GROUP", "INCUMBENT_INSTANCE", "INCUMBENT_JOB", "INCUMBENT_SCHEDULED_TIME");

    /** The Helm chart sets this only so that Kubernetes can insert the pod's address into other values. */
    private static final String POD_IP = "INCUMBENT_POD_IP";

    /** Matches a list element without the final underscore, which SmallRye Config ignores. */
    private static final Pattern INCOMPLETE_LIST_INDEX = Pattern.compile("(?<list>\\w+)_\\d+");

    private EnvironmentCheck() {}

    /** Returns an error message for the first unknown variable. It omits the value, which may be a password. */
    public static Optional<String> findUnknownVariable(Map<String, String> environment) {
        return names(environment)
                .filter(EnvironmentCheck::isUnknown)
                .findFirst()
                .map(name -> "unknown setting " + name + " (value redacted). " + hint(name));
    }

    private static boolean isUnknown(String name) {
        if (name.startsWith("incumbent.")) {
            return !SettingNames.isKey(name) && !SettingNames.isVariable(SettingNames.toVariable(name));
        }
        if (!name.startsWith("INCUMBENT_") || SET_BY_RUN_COMMAND.contains(name) || name.equals(POD_IP)) {
            return false;
        }
        return !SettingNames.isVariable(name)
                || INCOMPLETE_LIST_INDEX.matcher(name).matches();
    }

    /**
     * Returns a warning for each misspelled variable, and for each variable of {@code incumbent run} that was set by
     * hand. These are not errors, because they may be meant for another program.
     */
    public static List<String> findIgnoredVariables(Map<String, String> environment) {
        boolean startedByRun = environment.containsKey("INCUMBENT_TERM");
        return names(environment)
                .filter(name -> SET_BY_RUN_COMMAND.contains(name) ? !startedByRun : isMisspelled(name))
                .map(name -> name + " is ignored. " + hint(name) + SettingNames.caution(name))
                .toList();
    }

    /**
     * Returns whether the name resembles a setting without being one, even if it has lowercase letters, a profile or a
     * typo in its prefix. A name with the exact prefix is left to {@link #findUnknownVariable}.
     */
    private static boolean isMisspelled(String name) {
        if (SettingNames.misspelledQuarkusKey(name).isPresent()) {
            return true;
        }
        var variable = SettingNames.toVariable(SettingNames.baseName(name));
        var words = variable.split("_", 2);
        boolean resemblesPrefix = words.length == 2 && Spelling.distance(words[0], "INCUMBENT") <= 1;
        return resemblesPrefix
                && !name.startsWith("INCUMBENT_")
                && !name.startsWith("incumbent.")
                && !SettingNames.isKey(name)
                && !SettingNames.isVariable(variable);
    }

    private static Stream<String> names(Map<String, String> environment) {
        return environment.entrySet().stream()
                .filter(entry -> !KUBERNETES_SERVICE_LINK
                        .matcher(entry.getKey() + "=" + entry.getValue())
                        .matches())
                .map(Map.Entry::getKey)
                .sorted();
    }

    private static String hint(String variable) {
        var element = INCOMPLETE_LIST_INDEX.matcher(variable);
        if (element.matches() && SettingNames.isVariable(variable)) {
            return "Separate the elements of a list with commas, as in " + element.group("list") + "=first,second";
        }
        if (variable.matches("INCUMBENT_(SCHEDULES|SOURCES)_.*")
                && SettingNames.similarKey(variable).isEmpty()) {
            return "In this form, the name of a schedule or source can contain only letters and digits, as in"
                    + " INCUMBENT_SCHEDULES_REPORT_CRON. For any other name, use the key itself as the variable name,"
                    + " as in incumbent.schedules.my-report.cron";
        }
        return SettingNames.hint(variable, /* asVariable= */ !variable.contains("."));
    }
}
