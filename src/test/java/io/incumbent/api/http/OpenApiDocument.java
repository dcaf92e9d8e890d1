package io.incumbent.api.http;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads the OpenAPI document and inlines its references to responses, parameters and examples. */
public final class OpenApiDocument {

    private static final Pattern INLINED_REFERENCE =
            Pattern.compile("#/components/(responses|parameters|examples)/(.*)");

    private final JsonObject source;

    private OpenApiDocument(JsonObject source) {
        this.source = source;
    }

    public static JsonObject read() {
        try {
            var yaml = new YAMLMapper()
                    .readTree(
                            Path.of("src/main/resources/META-INF/openapi.yaml").toFile());
            var source = new JsonObject(yaml.toString());
            return (JsonObject) new OpenApiDocument(source).resolve(source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Object resolve(Object node) {
        return switch (node) {
            case JsonObject object -> {
                var reference = INLINED_REFERENCE.matcher(object.getString("$ref", ""));
                if (reference.matches()) {
                    yield resolve(source.getJsonObject("components")
                            .getJsonObject(reference.group(1))
                            .getJsonObject(reference.group(2)));
                }
                var copy = new JsonObject();
                object.forEach(field -> copy.put(field.getKey(), resolve(field.getValue())));
                yield copy;
            }
            case JsonArray array ->
                new JsonArray(array.stream().map(this::resolve).toList());
            case null, default -> node;
        };
    }
}
