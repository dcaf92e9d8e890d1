package io.incumbent.cli.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.intake.json.FieldNameEscapes;
import java.net.HttpURLConnection;

/** The status code and body of an HTTP response. */
public record HttpResult(int status, String body) {

    private static final ObjectReader JSON = new ObjectMapper().reader();

    /** Parses the body. Returns a missing node if it is not valid JSON. */
    public JsonNode json() {
        var text = body.toCharArray();
        FieldNameEscapes.unescapeSurrogates(text, text.length); // A response can embed the body of a webhook.
        try {
            return JSON.readTree(new String(text));
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    /** Returns whether the body is an error response from an instance, as opposed to another server. */
    public boolean isIncumbentProblem() {
        return json().path("type").asText().startsWith("tag:incumbent.io,");
    }

    /**
     * Returns whether a change may have been made although this response does not confirm it. That applies to a success
     * whose JSON is truncated, and to every server error unless an instance reports that it processed nothing.
     */
    public boolean leavesOutcomeUnknown() {
        if (status == HttpURLConnection.HTTP_UNAVAILABLE && isIncumbentProblem()) {
            return json().path("reason").asText().equals("outcome_unknown");
        }
        return status >= HttpURLConnection.HTTP_INTERNAL_ERROR
                || (status < HttpURLConnection.HTTP_MULT_CHOICE && !json().isContainerNode());
    }

    public boolean isAccessDenied() {
        return status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN;
    }

    /** Returns the status code and the start of the body, for use in a one-line error message. */
    public String excerpt() {
        return body.isBlank() ? String.valueOf(status) : status + " " + LogText.excerpt(body);
    }
}
