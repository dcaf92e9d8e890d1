package io.incumbent.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.election.OperatorAction;
import java.util.Map;
import java.util.Optional;

/**
 * The HTTP API of an instance, or PostgreSQL, as seen by the commands that inspect and manage the election. All
 * documents have the JSON format of the HTTP API. Each method throws a {@link CommandFailure} if it fails.
 */
public interface ElectionSource {

    /** The response to an operator command, and whether its handover is still in progress. */
    record Result(JsonNode response, boolean inProgress) {}

    String group();

    /** Executes an operator command with the body of its HTTP request. Only cordon and uncordon have an instance ID. */
    Result execute(OperatorAction action, Optional<String> instance, JsonNode body);

    /** Returns the document of {@code GET /status}. */
    JsonNode status();

    /** Returns the document of {@code GET /instances} with these query parameters. */
    JsonNode instances(Map<String, String> parameters);

    /** Returns the document of {@code GET /leadership/history} with these query parameters. */
    JsonNode history(Map<String, String> parameters);
}
