package io.incumbent.api.operator;

import io.incumbent.api.http.JsonBody;
import io.incumbent.election.Term;
import java.time.Duration;
import java.util.Optional;

/** The request records of {@link OperatorResource}. */
final class OperatorRequests {

    private static final int MAX_REASON_LENGTH = 500;
    private static final int MAX_INSTANCE_ID_LENGTH = 300;
    private static final int MAX_COOLDOWN_SECONDS = 86_400;

    private OperatorRequests() {}

    /**
     * A request to hand over leadership to any standby.
     *
     * @param term the term to end, or empty for the current term
     * @param cooldown how long the former leader remains ineligible for election
     */
    record StepDownRequest(Optional<String> reason, Optional<Long> term, Duration cooldown, boolean forced) {

        static StepDownRequest parse(byte[] json) {
            var body = JsonBody.parse(json, "reason", "term", "forSeconds", "force");
            return new StepDownRequest(
                    body.field("reason").asSingleLine(MAX_REASON_LENGTH),
                    body.field("term").asLong(1, Term.MAX_NUMBER),
                    body.field("forSeconds").asSeconds(0, MAX_COOLDOWN_SECONDS).orElse(Duration.ZERO),
                    body.field("force").asBoolean().orElse(false));
        }
    }

    /**
     * A request to hand over leadership to a specific instance.
     *
     * @param term the term to end, or empty for the current term
     */
    record TransferRequest(String successor, Optional<String> reason, Optional<Long> term, boolean forced) {

        static TransferRequest parse(byte[] json) {
            var body = JsonBody.parse(json, "reason", "term", "to", "force");
            var to = body.field("to");
            return new TransferRequest(
                    to.asSingleLine(MAX_INSTANCE_ID_LENGTH).orElseThrow(() -> to.invalid("an instance ID")),
                    body.field("reason").asSingleLine(MAX_REASON_LENGTH),
                    body.field("term").asLong(1, Term.MAX_NUMBER),
                    body.field("force").asBoolean().orElse(false));
        }
    }

    /** The request of a command whose only field is the reason: pause, resume, cordon, or uncordon. */
    record CommandRequest(Optional<String> reason) {

        static CommandRequest parse(byte[] json) {
            var body = JsonBody.parse(json, "reason");
            return new CommandRequest(body.field("reason").asSingleLine(MAX_REASON_LENGTH));
        }
    }
}
