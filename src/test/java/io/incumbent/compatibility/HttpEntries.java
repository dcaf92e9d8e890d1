package io.incumbent.compatibility;

import io.incumbent.api.http.OpenApiDocument;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Lists the operations, parameters, responses and schemas in the OpenAPI document. */
final class HttpEntries {

    private final Set<String> entries = new TreeSet<>();
    private final SchemaEntries requests;
    private final SchemaEntries responses;

    private HttpEntries(JsonObject schemas) {
        requests = new SchemaEntries(schemas, true);
        responses = new SchemaEntries(schemas, false);
    }

    static Set<String> collect() {
        var document = OpenApiDocument.read();
        var schemas = document.getJsonObject("components").getJsonObject("schemas");
        var collector = new HttpEntries(schemas);
        for (var path : document.getJsonObject("paths")) {
            for (var method : (JsonObject) path.getValue()) {
                var call = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                collector.addOperation(call, (JsonObject) method.getValue());
            }
        }
        schemas.forEach(schema -> collector.addSchema(schema.getKey(), (JsonObject) schema.getValue()));
        return collector.entries;
    }

    private void addOperation(String call, JsonObject operation) {
        var required = new TreeSet<String>();
        for (var item : operation.getJsonArray("parameters", new JsonArray())) {
            var parameter = (JsonObject) item;
            var name = parameter.getString("in") + " " + parameter.getString("name");
            entries.add(call + " " + name);
            entries.addAll(requests.collect(call + " " + name, parameter.getJsonObject("schema")));
            if (parameter.getBoolean("required", false)) {
                required.add(name);
            }
        }
        var body = operation.getJsonObject("requestBody", new JsonObject());
        addMessage(call + " body", body, requests);
        if (body.getBoolean("required", false)) {
            required.add("body");
        }
        entries.add(call);
        entries.add(call + " requires " + required);
        for (var response : operation.getJsonObject("responses")) {
            entries.add(call + " " + response.getKey());
            addMessage(call + " " + response.getKey(), (JsonObject) response.getValue(), responses);
        }
    }

    private void addMessage(String path, JsonObject message, SchemaEntries schemas) {
        for (var header : message.getJsonObject("headers", new JsonObject())) {
            entries.add(path + " header " + header.getKey());
        }
        for (var content : message.getJsonObject("content", new JsonObject())) {
            var schema = ((JsonObject) content.getValue()).getJsonObject("schema", new JsonObject());
            entries.addAll(schemas.collect(path, schema));
        }
    }

    private void addSchema(String name, JsonObject schema) {
        boolean isRequestBody = entries.stream().anyMatch(entry -> entry.endsWith(" body " + name));
        entries.addAll((isRequestBody ? requests : responses).collect(name, schema));
    }
}
