package io.incumbent.api.operator;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.incumbent.api.http.JsonField;
import io.incumbent.election.Term;
import io.quarkus.runtime.annotations.RegisterForReflection;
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
    @RegisterForReflection
    record StepDownRequest(Optional<String> reason, Optional<Long> term, Duration cooldown, boolean forced) {

        @JsonCreator
        static StepDownRequest of(
                @JsonProperty("reason") JsonField reason,
                @JsonProperty("term") JsonField term,
                @JsonProperty("forSeconds") JsonField forSeconds,
                @JsonProperty("force") JsonField force) {
            return new StepDownRequest(
                    reason.asSingleLine(MAX_REASON_LENGTH),
                    term.asLong(1, Term.MAX_NUMBER),
                    forSeconds.asSeconds(0, MAX_COOLDOWN_SECONDS).orElse(Duration.ZERO),
                    force.asBoolean().orElse(false));
        }
    }

    /**
     * A request to hand over leadership to a specific instance.
     *
     * @param term the term to end, or empty for the current term
     */
    @RegisterForReflection
    record TransferRequest(String successor, Optional<String> reason, Optional<Long> term, boolean forced) {

        @JsonCreator
        static TransferRequest of(
                @JsonProperty("reason") JsonField reason,
                @JsonProperty("term") JsonField term,
                @JsonProperty("to") JsonField to,
                @JsonProperty("force") JsonField force) {
            return new TransferRequest(
                    to.asSingleLine(MAX_INSTANCE_ID_LENGTH).orElseThrow(() -> to.invalid("an instance ID")),
                    reason.asSingleLine(MAX_REASON_LENGTH),
                    term.asLong(1, Term.MAX_NUMBER),
                    force.asBoolean().orElse(false));
        }
    }

    /** The request of a command whose only field is the reason: pause, resume, cordon, or uncordon. */
    @RegisterForReflection
    record CommandRequest(Optional<String> reason) {

        @JsonCreator
        static CommandRequest of(@JsonProperty("reason") JsonField reason) {
            return new CommandRequest(reason.asSingleLine(MAX_REASON_LENGTH));
        }
    }
}
