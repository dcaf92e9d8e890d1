package io.incumbent.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.schedule.query.JobAction;
import java.util.Map;
import java.util.Optional;

/**
 * The HTTP API of an instance, or PostgreSQL, as seen by the commands for jobs and runs. All documents have the JSON
 * format of the HTTP API. Each method throws a {@link CommandFailure} if it fails.
 */
public interface JobSource {

    /** Returns the group that this source is limited to, or empty if it covers all groups. */
    Optional<String> group();

    /** Returns a source for the only group that has a job with this name. */
    JobSource inGroupOf(String job);

    /** Returns the document of {@code GET /jobs}. */
    JsonNode jobs();

    /** Returns the document of {@code GET /runs} with these query parameters. */
    JsonNode runs(Map<String, String> parameters);

    /** Returns the document of {@code GET /runs/{id}/output}. */
    JsonNode output(String id);

    /** Executes an operator command with the body of its HTTP request. */
    JsonNode execute(JobAction action, String job, JsonNode body);
}
