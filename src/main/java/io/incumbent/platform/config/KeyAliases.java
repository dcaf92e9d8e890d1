package io.incumbent.platform.config;

import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigSourceInterceptorFactory;
import io.smallrye.config.ConfigValue;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Makes the former name of each {@linkplain RenamedKeys renamed key} an alias of its current name. SmallRye's fallback
 * interceptor is not enough, because it silently picks one value when the two names disagree.
 */
public final class KeyAliases implements ConfigSourceInterceptorFactory {

    /**
     * Runs after the profile interceptor (3200) and before the expression interceptor (3300), so that an alias works
     * with both profiles and expressions.
     */
    private static final int PRIORITY = 3260;

    @Override
    public ConfigSourceInterceptor getInterceptor(ConfigSourceInterceptorContext context) {
        return new Interceptor();
    }

    @Override
    public OptionalInt getPriority() {
        return OptionalInt.of(PRIORITY);
    }

    private static final class Interceptor implements ConfigSourceInterceptor {

        @Override
        public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
            var currentName = RenamedKeys.currentName(name);
            var current = context.proceed(currentName);
            var former =
                    RenamedKeys.formerName(currentName).map(context::proceed).orElse(null);
            if (former == null || !ConfigKeys.isSetByUser(former)) {
                return current;
            }
            if (current != null && ConfigKeys.isSetByUser(current) && !haveSameValue(former, current)) {
                var message = "%s ('%s') and %s ('%s') are two names for the same setting, but their values differ."
                        + " Remove %3$s, which is the former name, and give the other the value that you want.";
                throw new ConfigurationException(
                        message.formatted(currentName, current.getValue(), former.getName(), former.getValue()));
            }
            return former;
        }

        /** Lists only current names, because SmallRye rejects a name that no configuration interface declares. */
        @Override
        public Iterator<String> iterateNames(ConfigSourceInterceptorContext context) {
            var names = new LinkedHashSet<String>();
            context.iterateNames().forEachRemaining(name -> names.add(RenamedKeys.currentName(name)));
            return names.iterator();
        }

        private static boolean haveSameValue(ConfigValue former, ConfigValue current) {
            var formerText = former.getValue().strip();
            var currentText = current.getValue().strip();
            return formerText.equalsIgnoreCase(currentText)
                    || (ConfigKeys.DURATIONS.contains(current.getName()) && areSameDuration(formerText, currentText));
        }

        private static boolean areSameDuration(String first, String second) {
            try {
                return Objects.equals(DurationConverter.parseDuration(first), DurationConverter.parseDuration(second));
            } catch (IllegalArgumentException _) {
                return false;
            }
        }
    }
}
