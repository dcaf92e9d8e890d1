package io.incumbent.compatibility;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists the fields, types, values and limits in a JSON Schema.
 *
 * @param definitions the schemas that references can name
 * @param input whether users write the data, as opposed to reading it
 */
record SchemaEntries(JsonObject definitions, boolean input) {

    private static final List<String> RULES = List.of(
            "format", "pattern", "default", "minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems");

    static Set<String> ofChart() throws IOException {
        var schema = new JsonObject(Files.readString(Path.of("helm/incumbent/values.schema.json")));
        return new SchemaEntries(new JsonObject(), true).collect("", schema);
    }

    Set<String> collect(String path, JsonObject schema) {
        var entries = new TreeSet<String>();
        values(schema, "type").forEach(type -> entries.add(path + " " + type));
        values(schema, "enum").forEach(value -> entries.add(path + " = " + value));
        RULES.stream()
                .filter(schema::containsKey)
                .forEach(rule -> entries.add(path + " " + rule + "=" + schema.getValue(rule)));
        if (schema.getValue("$ref") instanceof String reference) {
            var name = reference.substring(reference.lastIndexOf('/') + 1);
            entries.add(path + " " + name);
            // It makes no difference whether a field repeats the type of the schema that it refers to.
            values(definitions.getJsonObject(name), "type")
                    .filter(type -> !type.equals("object"))
                    .forEach(type -> entries.add(path + " " + type));
        }
        if (!input) {
            values(schema, "required").forEach(field -> entries.add(path + "." + field + " required"));
        } else if (schema.containsKey("properties") || entries.contains(path + " object")) {
            entries.add(path + " requires "
                    + values(schema, "required").map(Object::toString).sorted().toList());
        }

        values(schema, "anyOf").forEach(option -> entries.addAll(collect(path, (JsonObject) option)));
        for (var field : schema.getJsonObject("properties", new JsonObject())) {
            var name = path.isEmpty() ? field.getKey() : path + "." + field.getKey();
            entries.addAll(collect(name, (JsonObject) field.getValue()));
        }
        if (schema.getValue("additionalProperties") instanceof JsonObject value) {
            entries.addAll(collect(path + ".*", value));
        }
        if (schema.getValue("items") instanceof JsonObject item) {
            entries.addAll(collect(path + "[]", item));
        }
        return entries;
    }

    private static Stream<Object> values(JsonObject schema, String keyword) {
        var value = schema.getValue(keyword, new JsonArray());
        return value instanceof JsonArray array ? array.stream() : Stream.of(value);
    }
}
