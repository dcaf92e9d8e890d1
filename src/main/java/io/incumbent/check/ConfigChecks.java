package io.incumbent.check;

import io.incumbent.check.Result.Status;
import io.incumbent.platform.config.file.ConfigFiles;
import io.incumbent.platform.config.file.ConfigOption;
import io.quarkus.runtime.ImageMode;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports on the configuration itself. These checks also work if the configuration prevents Quarkus from starting. */
public final class ConfigChecks {

    private static final String ENVIRONMENT = "config.environment";
    private static final String FILES = "config.files";
    private static final String SETTINGS = "config.settings";
    private static final String DEFAULT_FIX = "Correct the setting; see docs/reference/configuration.md.";
    private static final Pattern OPENTELEMETRY_AGENT = Pattern.compile("-javaagent:\\S*(opentelemetry|otel)");
    private static final Pattern AGENT_DISABLED =
            Pattern.compile("(?i)otel.(javaagent|instrumentation.common.default).enabled=false");

    private ConfigChecks() {}

    /**
     * @param error the message for a variable that prevents startup
     * @param warnings the messages for variables that are ignored
     */
    public static List<Result> environment(
            Map<String, String> environment, Optional<String> error, List<String> warnings) {
        var results = new ArrayList<Result>();
        error.ifPresent(message -> results.add(Result.ofText(ENVIRONMENT, Status.FAILED, message, DEFAULT_FIX)));
        warnings.forEach(message -> results.add(Result.ofText(ENVIRONMENT, Status.WARNING, message, DEFAULT_FIX)));
        if (results.isEmpty()) {
            results.add(Result.ok(ENVIRONMENT, "All INCUMBENT_ variables are known."));
        }
        tracingAgent(environment).ifPresent(results::add);
        return results;
    }

    /** Loads the configuration files, and reports the lines that would be ignored or misread. */
    public static List<Result> files(Supplier<ConfigFiles> files) {
        try {
            var warnings = new ArrayList<>(files.get().check());
            warnings.addAll(ConfigOption.systemdWarnings());
            return okOrWarnings(FILES, "No setting is ignored or misread.", warnings);
        } catch (IllegalArgumentException | NoSuchElementException | ConfigurationException e) {
            return List.of(Result.ofError(FILES, e, DEFAULT_FIX));
        }
    }

    /** Reports on a configuration with which Quarkus has started, given the warnings that were logged meanwhile. */
    public static List<Result> validSettings(List<String> warnings) {
        return okOrWarnings(SETTINGS, "All settings are valid.", warnings);
    }

    private static List<Result> okOrWarnings(String name, String okMessage, List<String> warnings) {
        if (warnings.isEmpty()) {
            return List.of(Result.ok(name, okMessage));
        }
        return warnings.stream()
                .map(warning -> Result.ofText(name, Status.WARNING, warning, DEFAULT_FIX))
                .toList();
    }

    /** Reports the error that prevented Quarkus from starting. */
    public static Result invalidSettings(String error) {
        return Result.ofText(SETTINGS, Status.FAILED, error, DEFAULT_FIX);
    }

    /** Reports the checks that need a valid configuration as skipped. */
    public static List<Result> skippedChecks() {
        return Stream.of(
                        "postgresql",
                        "group",
                        "redis",
                        "target",
                        "application",
                        "access",
                        "port",
                        "routing",
                        "runtime-directory")
                .map(name -> Result.skipped(name, "The configuration is invalid."))
                .toList();
    }

    private static Optional<Result> tracingAgent(Map<String, String> environment) {
        var variables = environment.entrySet().stream()
                .filter(variable -> variable.getKey().matches("JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|OTEL_\\w+"))
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .collect(Collectors.joining(" "));
        boolean active = OPENTELEMETRY_AGENT.matcher(variables).find()
                && !AGENT_DISABLED.matcher(variables).find()
                && !ImageMode.current().isNativeImage();
        return active
                ? Optional.of(Result.warning(
                        "config.tracing",
                        "The OpenTelemetry Java agent replaces the sender's trace context in each delivery.",
                        "Set OTEL_JAVAAGENT_ENABLED=false for Incumbent."))
                : Optional.empty();
    }
}
