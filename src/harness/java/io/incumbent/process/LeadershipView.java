package io.incumbent.process;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.election.LeadershipState.PublicRole;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An instance's response to {@code GET /leadership}.
 *
 * @param instance the instance ID
 * @param role the instance's role
 * @param term the instance's term, or empty if it is not the leader
 * @param trustedFor the remaining leadership validity period
 * @param leader the ID of the leader, or empty if unknown
 * @param worstCaseFailover the advertised maximum time without a leader after a crash
 */
public record LeadershipView(
        String instance,
        PublicRole role,
        OptionalLong term,
        Duration trustedFor,
        Optional<String> leader,
        Duration worstCaseFailover) {

    public static LeadershipView of(JsonNode response) {
        var term = response.path("term");
        var leader = response.path("leader").path("instance");
        return new LeadershipView(
                response.path("instance").asText(),
                PublicRole.valueOf(response.path("role").asText().toUpperCase(Locale.ROOT)),
                term.isIntegralNumber() ? OptionalLong.of(term.asLong()) : OptionalLong.empty(),
                Duration.ofMillis(response.path("trustedForMillis").asLong()),
                leader.isTextual() ? Optional.of(leader.asText()) : Optional.empty(),
                Duration.ofMillis(response.path("worstCaseFailoverMillis").asLong()));
    }

    public boolean isLeader() {
        return role == PublicRole.LEADER;
    }
}
