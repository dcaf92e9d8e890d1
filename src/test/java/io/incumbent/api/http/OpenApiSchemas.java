package io.incumbent.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/** Compares responses with the schemas in the OpenAPI document. */
public final class OpenApiSchemas {

    private final JsonObject document = OpenApiDocument.read();

    public void assertMatches(String schemaName, JsonObject response) {
        assertMatches(schemaName, JsonObject.of("$ref", schemaName), response);
    }

    /** Asserts that a response has all required fields and no undocumented ones. */
    void assertMatches(String location, JsonObject definition, @Nullable Object response) {
        var schema = resolve(definition);
        switch (response) {
            case JsonObject object
            when schema.containsKey("properties") -> {
                var properties = schema.getJsonObject("properties");
                assertThat(properties.fieldNames()).as(location).containsAll(object.fieldNames());
                assertThat(object.fieldNames())
                        .as(location)
                        .containsAll(schema.getJsonArray("required").stream()
                                .map(String.class::cast)
                                .toList());
                object.forEach(field -> assertMatches(
                        location + "." + field.getKey(), properties.getJsonObject(field.getKey()), field.getValue()));
            }
            case JsonArray array ->
                array.forEach(element -> assertMatches(location, schema.getJsonObject("items"), element));
            case null, default -> {}
        }
    }

    JsonObject resolve(JsonObject schema) {
        var definition = schema.getJsonArray("anyOf", JsonArray.of(schema)).getJsonObject(0);
        var reference = definition.getString("$ref");
        return reference == null
                ? definition
                : document.getJsonObject("components")
                        .getJsonObject("schemas")
                        .getJsonObject(reference.substring(reference.lastIndexOf('/') + 1));
    }
}
