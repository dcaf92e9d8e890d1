package io.incumbent.cli.smoke;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.election.WorkState;
import io.incumbent.platform.logging.LogText;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What an instance tells a remote caller without a token, at {@code GET /leader} and {@code GET /follower}.
 *
 * @param leaderTerm the term of the leader that the instance knows of, or 0 if there is none
 * @param work empty if the instance has neither a program, a session nor a health check
 */
record InstanceState(boolean isLeader, long leaderTerm, Optional<Work> work, Instant asOf) {

    /** @param failing whether the work of the whole group keeps failing */
    record Work(String state, long failureCount, boolean failing) {

        boolean is(WorkState expected) {
            return state.equals(expected.code());
        }
    }

    /** @throws SmokeTestFailure if a field is missing, because any default could let a broken release pass */
    static InstanceState parse(JsonNode json) throws SmokeTestFailure {
        var ownTerm = field(json, "term", value -> value.isNull() || value.isIntegralNumber());
        long leaderTerm = ownTerm.asLong();
        if (ownTerm.isNull() && isPresent(json, "leader")) {
            leaderTerm = field(json, "leader.term", JsonNode::isIntegralNumber).asLong();
        }
        return new InstanceState(
                !ownTerm.isNull(),
                leaderTerm,
                isPresent(json, "work") ? Optional.of(parseWork(json)) : Optional.empty(),
                Instant.parse(field(json, "asOf", JsonNode::isTextual).asText()));
    }

    private static Work parseWork(JsonNode json) throws SmokeTestFailure {
        return new Work(
                LogText.sanitizeValue(
                        field(json, "work.state", JsonNode::isTextual).asText()),
                field(json, "work.failureCount", JsonNode::isIntegralNumber).asLong(),
                field(json, "work.failing", JsonNode::isBoolean).asBoolean());
    }

    /** Returns false for an explicit null. */
    private static boolean isPresent(JsonNode json, String name) throws SmokeTestFailure {
        return field(json, name, value -> value.isNull() || value.isObject()).isObject();
    }

    private static JsonNode field(JsonNode json, String name, Predicate<JsonNode> isValid) throws SmokeTestFailure {
        var value = json.at("/" + name.replace('.', '/'));
        if (!isValid.test(value)) {
            throw new SmokeTestFailure("the instance's response has no valid field "
                    + name
                    + ". Use the same version of Incumbent for the chart and for the instances.");
        }
        return value;
    }
}
