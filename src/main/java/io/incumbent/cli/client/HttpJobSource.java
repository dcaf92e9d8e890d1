package io.incumbent.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.schedule.query.JobAction;
import java.util.Map;
import java.util.Optional;

/** The jobs of one instance's group. */
public record HttpJobSource(ApiClient client) implements JobSource {

    @Override
    public Optional<String> group() {
        return Optional.of(client.group());
    }

    @Override
    public JobSource inGroupOf(String job) {
        return this;
    }

    @Override
    public JsonNode jobs() {
        return client.get("/jobs", Map.of());
    }

    @Override
    public JsonNode runs(Map<String, String> parameters) {
        return client.get("/runs", parameters);
    }

    @Override
    public JsonNode output(String id) {
        return client.get("/runs/" + ApiClient.encode(id) + "/output", Map.of());
    }

    @Override
    public JsonNode execute(JobAction action, String job, JsonNode body) {
        return client.post("/jobs/" + ApiClient.encode(job) + "/" + action.code(), body)
                .json();
    }
}
