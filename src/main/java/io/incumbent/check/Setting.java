package io.incumbent.check;

import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.config.ConfigKeys;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.SettingNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;

/**
 * The effective value of a setting.
 *
 * @param value the value without secrets, or empty if the setting is unset
 * @param origin {@code environment}, {@code system property}, {@code default}, {@code derived}, or the path of a file
 * @param isDefault whether the value equals the default, wherever it was set
 */
public record Setting(String key, Optional<String> value, String origin, boolean isDefault) {

    private static final String DEFAULT = "default";

    /** The ordinal of the built-in application.properties. All sources that users control have a higher one. */
    private static final int BUILT_IN_ORDINAL = 250;

    /** Matches a key such as {@code incumbent.sources.shop.url}. */
    private static final Pattern NAMED_PREFIX =
            Pattern.compile("(?<section>incumbent\\.(?:schedules|sources)\\.)(?<name>\"[^\"]+\"|[^.*]+)\\..*");

    /** Captures the path in a name such as {@code PropertiesConfigSource[source=file:/etc/a.properties]}. */
    private static final Pattern FILE_SOURCE = Pattern.compile(".*\\[source=(?:file:(?://)?)?(.*)]");

    /** Lists all Incumbent settings, and the Quarkus settings that are set in the environment or in a file. */
    public static List<Setting> listAll(Config config) {
        var names = StreamSupport.stream(config.getPropertyNames().spliterator(), false)
                .toList();
        return Stream.concat(incumbentSettings(config, names), quarkusSettings(config, names))
                .sorted(Comparator.comparing(Setting::key))
                .toList();
    }

    private static Stream<Setting> incumbentSettings(Config config, List<String> names) {
        var fixedKeys = ConfigKeys.ALL.stream().filter(key -> !key.contains("*"));
        var namedKeys = names.stream().flatMap(Setting::keysOfSameScheduleOrSource);
        return Stream.concat(fixedKeys, namedKeys)
                .distinct()
                .flatMap(key -> readWithElements(config, key, names).stream());
    }

    /** Config reports an environment variable under several names. The hyphenated one sorts first and is kept. */
    private static Stream<Setting> quarkusSettings(Config config, List<String> names) {
        var byVariable = new TreeMap<String, Setting>();
        names.stream()
                .filter(name -> name.startsWith("quarkus."))
                .sorted()
                .flatMap(name -> read(config, name).stream())
                .filter(setting -> !List.of(DEFAULT, "system property").contains(setting.origin()))
                .forEach(setting -> byVariable.putIfAbsent(SettingNames.toVariable(setting.key()), setting));
        return byVariable.values().stream();
    }

    /** Replaces the default with the effective value if this is an unset timing setting derived from others. */
    public Setting withDerivedValue(Timing timing) {
        var effective = Map.of(
                "incumbent.election.renew-interval", timing.renewInterval(),
                "incumbent.election.margin", timing.margin(),
                "incumbent.election.call-timeout", timing.callTimeout());
        var text = Optional.ofNullable(effective.get(key)).map(ConfigRules::formatDuration);
        return origin.equals(DEFAULT) && text.isPresent() && !text.equals(value)
                ? new Setting(key, text, "derived", false)
                : this;
    }

    private static Stream<String> keysOfSameScheduleOrSource(String name) {
        var matcher = NAMED_PREFIX.matcher(name);
        return matcher.matches()
                ? ConfigKeys.ALL.stream()
                        .filter(key -> key.startsWith(matcher.group("section")))
                        .map(key -> key.replace("*", matcher.group("name")))
                : Stream.empty();
    }

    /** Reads a setting, or its elements if it is a list that is written with indexes. */
    private static List<Setting> readWithElements(Config config, String key, List<String> names) {
        var elements = names.stream()
                .filter(name -> name.startsWith(key + "["))
                .flatMap(name -> read(config, name).stream())
                .filter(element -> !element.origin().equals(DEFAULT))
                .toList();
        return elements.isEmpty() ? read(config, key).stream().toList() : elements;
    }

    /** Returns empty if the value cannot be resolved. The configuration check reports that. */
    private static Optional<Setting> read(Config config, String key) {
        ConfigValue found;
        try {
            found = config.getConfigValue(key);
        } catch (RuntimeException _) {
            return Optional.empty();
        }
        var value = Optional.ofNullable(found.getValue());
        var origin = value.isEmpty() ? DEFAULT : origin(found);
        var baseKey = key.replaceFirst("\\[\\d+]$", "");
        return Optional.of(new Setting(
                key,
                value.map(text -> Redaction.value(baseKey, text)),
                origin,
                origin.equals(DEFAULT) || value.equals(defaultValue(config, key))));
    }

    private static String origin(ConfigValue value) {
        var source = String.valueOf(value.getSourceName());
        if (value.getSourceOrdinal() <= BUILT_IN_ORDINAL) {
            return DEFAULT;
        }
        var file = FILE_SOURCE.matcher(source);
        if (file.matches()) {
            return file.group(1);
        }
        if (source.startsWith("EnvConfigSource")) {
            return "environment";
        }
        return source.startsWith("SysPropConfigSource") ? "system property" : DEFAULT;
    }

    private static Optional<String> defaultValue(Config config, String key) {
        return StreamSupport.stream(config.getConfigSources().spliterator(), false)
                .filter(source -> source.getOrdinal() <= BUILT_IN_ORDINAL)
                .flatMap(source -> Stream.ofNullable(source.getValue(key)))
                .findFirst();
    }
}
