package io.incumbent.api.intake;

import io.incumbent.api.http.Problem;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.IntakeResult.MatchedBy;
import io.incumbent.webhook.intake.IntakeResult.RejectReason;
import io.incumbent.webhook.intake.SignalsConfig.StandbyPolicy;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Maps each intake result either to an error response or to the JSON body of a 200 response. */
record IntakeResponses(StandbyPolicy policy, int retryAfterSeconds) {

    /** Returns the error response for a result, or empty if the sender should receive a success response. */
    Optional<Problem> toProblem(IntakeResult result) {
        return switch (result) {
            case IntakeResult.Accepted _, IntakeResult.Duplicate _, IntakeResult.Challenged _ -> Optional.empty();
            // With the policy REJECT, a standby responds with 200 and "rejected", so that the sender does not retry.
            case IntakeResult.Rejected _ when policy == StandbyPolicy.REJECT -> Optional.empty();
            case IntakeResult.Rejected(var reason) ->
                Optional.of(retryable(
                                "not-the-leader",
                                "This instance is not the leader and does not accept signals."
                                        + " The signal was not stored; retry the request.")
                        .withExtensions(Map.of("reason", name(reason))));
            case IntakeResult.Conflict(var id) ->
                Optional.of(Problem.of(
                                409,
                                "signal-conflict",
                                "A signal with the same idempotency key but a different body already"
                                        + " exists; its ID is in this response. The new signal was not stored.")
                        .withExtensions(Map.of("id", id.toString())));
            case IntakeResult.Overloaded() -> Optional.of(overloaded());
            case IntakeResult.Unavailable() ->
                Optional.of(retryable(
                        "not-stored",
                        "The database did not confirm that the signal was stored. Retry"
                                + " the request unchanged, so that it is recognized if it was."));
            case InvalidRequest.Malformed malformed ->
                Optional.of(Problem.of(400, "malformed-signal", malformed.detail()));
            case InvalidRequest.Unauthenticated(var _, var detail) ->
                Optional.of(Problem.of(401, "unauthenticated", detail));
            case InvalidRequest.IntakeClosed(var detail) -> Optional.of(Problem.of(403, "intake-closed", detail));
        };
    }

    Problem overloaded() {
        return retryable(
                "overloaded", "Too many signals are waiting to be stored. This signal was not stored; retry later.");
    }

    private Problem retryable(String kind, String detail) {
        return Problem.of(503, kind, detail).withRetryAfter(retryAfterSeconds);
    }

    /**
     * Builds the JSON by hand, because data binding took a fifth of the event loop's time per request. None of the
     * values needs escaping.
     */
    static String toJson(IntakeResult result) {
        return switch (result) {
            case IntakeResult.Accepted(var id, var term) ->
                "{\"status\":\"accepted\",\"id\":\"" + id + '"'
                        + term.map(current -> ",\"term\":" + current.number()).orElse("") + '}';
            case IntakeResult.Duplicate(var id, var matchedBy) ->
                "{\"status\":\"duplicate\",\"id\":\"" + id + "\",\"matchedBy\":\""
                        + (matchedBy == MatchedBy.KEY ? "key" : "body") + "\"}";
            case IntakeResult.Rejected(var reason) -> "{\"status\":\"rejected\",\"reason\":\"" + name(reason) + "\"}";
            case IntakeResult.Challenged _,
                    IntakeResult.Conflict _,
                    IntakeResult.Overloaded _,
                    IntakeResult.Unavailable _,
                    InvalidRequest _ ->
                throw new IllegalArgumentException("no JSON response is defined for this result: " + result);
        };
    }

    private static String name(RejectReason reason) {
        return reason.name().toLowerCase(Locale.ROOT);
    }
}
