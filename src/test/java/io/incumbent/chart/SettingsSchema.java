package io.incumbent.chart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.documentation.Setting;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Keeps the {@code incumbent.*} entries in the chart's schema in sync with the declared settings. Existing types and
 * patterns are preserved, because they are part of the public interface and may have been made stricter manually.
 */
final class SettingsSchema {

    private static final String ROOT = "incumbent";

    /** The key segment that represents a user-defined name, such as a source name. */
    private static final String WILDCARD = "*";

    private SettingsSchema() {}

    /** Adds entries for new keys, adds new enum constants, and removes the entries of keys that no longer exist. */
    static void update(ObjectNode schema, List<Setting> settings) {
        var keys = new HashSet<String>();
        for (var setting : settings) {
            keys.add(setting.key());
            updateType(findOrCreate(schema, setting.key()), setting.type());
        }
        prune(schema.path("properties").path(ROOT), ROOT, keys);
    }

    private static ObjectNode findOrCreate(ObjectNode schema, String key) {
        var node = schema;
        for (var segment : key.split("\\.", -1)) {
            node.put("type", "object");
            if (segment.equals(WILDCARD)) {
                node = node.withObjectProperty("additionalProperties");
            } else {
                node.put("additionalProperties", false);
                node = node.withObjectProperty("properties").withObjectProperty(segment);
            }
        }
        return node;
    }

    private static void updateType(ObjectNode entry, Class<?> type) {
        if (type.isEnum() && (entry.isEmpty() || entry.has("enum"))) {
            var allowed = entry.withArrayProperty("enum");
            for (var constant : type.getEnumConstants()) {
                var value = ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-');
                if (allowed.valueStream().map(JsonNode::asText).noneMatch(value::equals)) {
                    allowed.add(value);
                }
            }
        } else if (entry.isEmpty() && (type == boolean.class || type == Boolean.class)) {
            entry.putArray("type").add("boolean").add("string");
        } else if (entry.isEmpty()) {
            // YAML reads an unquoted number as a number, even if the setting is a string.
            entry.putArray("type").add("string").add("integer").add("number");
        }
    }

    private static void prune(JsonNode node, String path, Set<String> keys) {
        if (node.path("properties") instanceof ObjectNode children) {
            children.properties().removeIf(child -> !isKeyOrPrefix(path + "." + child.getKey(), keys));
            children.properties().forEach(child -> prune(child.getValue(), path + "." + child.getKey(), keys));
        }
        if (node.path("additionalProperties") instanceof ObjectNode wildcardSchema) {
            prune(wildcardSchema, path + "." + WILDCARD, keys);
        }
    }

    private static boolean isKeyOrPrefix(String path, Set<String> keys) {
        return keys.contains(path) || keys.stream().anyMatch(key -> key.startsWith(path + "."));
    }
}
