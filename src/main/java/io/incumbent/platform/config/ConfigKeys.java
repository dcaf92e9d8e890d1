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
 * that {@code make config-docs} generates from the interfaces.
 */
public final class ConfigKeys {

    /** Maps each key to a comma-separated list of tags. */
    private static final Properties TAGS = TextFile.parseProperties(Resources.readString("/config-keys.properties"));

    /** All keys. An asterisk stands for a user-defined segment, such as a source name. */
    public static final Set<String> ALL = Set.copyOf(TAGS.stringPropertyNames());

    /** The keys from earlier releases that are still accepted but have no effect. */
    public static final Set<String> OBSOLETE = keysWithTag("obsolete");

    static final Set<String> DURATIONS = keysWithTag("duration");

    private ConfigKeys() {}

    /** Returns the obsolete keys that the user has set. */
    public static List<String> obsoleteKeysInUse(Config config) {
        return OBSOLETE.stream()
                .filter(key -> isSetByUser(config.getConfigValue(key)))
                .sorted()
                .toList();
    }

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

    private static Set<String> keysWithTag(String tag) {
        return ALL.stream()
                .filter(key -> List.of(TAGS.getProperty(key).split(",")).contains(tag))
                .collect(Collectors.toUnmodifiableSet());
    }
}
