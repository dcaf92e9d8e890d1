package io.incumbent.platform.config;

import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;

/**
 * Lists the configuration keys that the {@code @ConfigMapping} interfaces declare.
 *
 * <p>The keys are needed before Quarkus starts and inside configuration interceptors, where the mappings are not yet
 * available, and a native image cannot inspect the interfaces by reflection. They are therefore read from a resource
 * that {@code make generate} generates from the interfaces.
 */
public final class ConfigKeys {

    /** Maps each key to {@code duration}, or to an empty string if it has another type. */
    private static final Properties TYPES = TextFile.parseProperties(Resources.readString("/config-keys.properties"));

    /** All keys. An asterisk stands for a user-defined segment, such as a source name. */
    public static final Set<String> ALL = Set.copyOf(TYPES.stringPropertyNames());

    static final Set<String> DURATIONS = ALL.stream()
            .filter(key -> "duration".equals(TYPES.getProperty(key)))
            .collect(Collectors.toUnmodifiableSet());

    private ConfigKeys() {}

    /** Returns the settings that the user has set and that apply only to Redis. */
    public static List<String> redisKeysInUse(Config config) {
        return Stream.concat(ALL.stream(), Stream.of("quarkus.redis.password", "quarkus.redis.client-type"))
                .filter(key -> key.contains(".redis") && isSetByUser(config.getConfigValue(key)))
                .sorted()
                .toList();
    }

    /** Returns whether the user set the value. Defaults and build-time values have a source ordinal of zero or less. */
    public static boolean isSetByUser(ConfigValue value) {
        return value.getValue() != null && value.getSourceOrdinal() > 0;
    }
}
