package io.incumbent.platform.config;

import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import java.util.Map;
import java.util.regex.Pattern;
import org.jboss.logmanager.formatters.PatternFormatter;

/**
 * Rejects values that Quarkus would misread, or would reject too late for {@code incumbent check} to notice.
 * Registered in {@code META-INF/services}.
 */
public final class ValueCheck implements ConfigSourceInterceptor {

    /** Quarkus would silently interpret such a duration as seconds. */
    private static final Pattern NUMBER_WITHOUT_UNIT = Pattern.compile("\\s*[+-]?\\d+\\s*");

    private static final Map<String, Integer> MINIMUMS = Map.ofEntries(
            Map.entry("quarkus.http.io-threads", 1),
            Map.entry("quarkus.http.accept-backlog", -1),
            Map.entry("quarkus.log.console.async.queue-length", 1));

    @Override
    public ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
        var value = context.proceed(name);
        var text = value == null || value.getValue() == null ? "" : value.getValue();
        if (ConfigKeys.DURATIONS.contains(name)
                && NUMBER_WITHOUT_UNIT.matcher(text).matches()) {
            throw invalid(name, text, "Specify a number and a unit, such as 10s or 500ms");
        }
        if (MINIMUMS.containsKey(name) && text.matches("-?\\d{1,9}") && Integer.parseInt(text) < MINIMUMS.get(name)) {
            throw invalid(name, text, "Specify " + MINIMUMS.get(name) + " or more");
        }
        if (name.equals("quarkus.log.console.format")) {
            try {
                var _ = new PatternFormatter(text);
            } catch (IllegalArgumentException _) {
                throw invalid(name, text, "Specify a Quarkus log format, such as %d %p %s%e%n");
            }
        }
        return value;
    }

    private static ConfigurationException invalid(String name, String text, String advice) {
        return new ConfigurationException(name + " is '" + text + "'. " + advice);
    }
}
