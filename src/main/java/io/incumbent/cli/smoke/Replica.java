package io.incumbent.cli.smoke;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.incumbent.cli.http.HttpConnector;
import io.incumbent.election.WorkState;
import io.incumbent.platform.logging.LogText;
import java.io.IOException;
import java.util.Optional;

/**
 * A pod of the new version, and what its instance reports.
 *
 * @param status the leadership status, or a missing node if the request failed
 * @param canTakeOver whether the instance is an available standby
 */
record Replica(ReleasePod pod, JsonNode status, boolean canTakeOver, Optional<String> requestError) {

    static Replica query(ReleasePod pod, HttpConnector http, int port) {
        try {
            var url = pod.url(port, "/follower");
            var response = http.get(url);
            var status = response.json();
            if (!status.has("role")) {
                throw new IOException("GET " + url + " returned HTTP " + response.excerpt());
            }
            return new Replica(pod, status, response.status() == 200, Optional.empty());
        } catch (IOException e) {
            return new Replica(pod, MissingNode.getInstance(), false, Optional.of(String.valueOf(e.getMessage())));
        }
    }

    boolean responded() {
        return requestError.isEmpty();
    }

    String instance() {
        return status.path("instance").asText();
    }

    boolean isLeader() {
        return status.hasNonNull("term");
    }

    /** Returns the term of the leader that this instance knows of, or 0 if there is none. */
    long leaderTerm() {
        return status.path("term").asLong(status.at("/leader/term").asLong());
    }

    String leaderInstance() {
        return LogText.sanitizeValue(status.at("/leader/instance").asText());
    }

    boolean isWorking() {
        return isLeader()
                && workState().equals(WorkState.RUNNING.key())
                && healthProblem().isEmpty()
                && pod.unreadyContainer().isEmpty();
    }

    /** If an instance reports no work state, its application is assumed to run for the whole term. */
    private String workState() {
        return status.path("work").path("state").asText(WorkState.RUNNING.key());
    }

    /** Returns whether the leader's program is about to run, for example after it has exited in order to restart. */
    boolean isBetweenRuns() {
        return isLeader()
                && (workState().equals(WorkState.STOPPED.key()) || workState().equals(WorkState.STARTING.key()));
    }

    long failureCount() {
        return status.path("work").path("failureCount").asLong();
    }

    /** Returns whether the status of the group says that its work is failing. */
    boolean reportsFailingGroup() {
        return status.path("work").path("failing").asBoolean();
    }

    /** A Ready pod counts even if it cannot take over, because an operator may have made its instance ineligible. */
    boolean isHealthyStandby() {
        return responded()
                && !isLeader()
                && !isFailing()
                && (canTakeOver || pod.unreadyContainer().isEmpty());
    }

    /** A failed health check counts only on the leader, because a standby's application may still be starting. */
    boolean isFailing() {
        return pod.containerError().isPresent()
                || (isLeader() && healthProblem().isPresent());
    }

    /** Returns a value that changes if a container restarts or the work fails between two polls. */
    String incarnation() {
        var failureMarker = isLeader()
                ? Long.toString(failureCount())
                : status.at("/application/since").asText();
        return instance() + " " + pod.restarts() + " " + failureMarker;
    }

    /** Reads {@code detail}, which shows a single failed check; {@code healthy} changes only after several. */
    private Optional<String> healthProblem() {
        return Optional.of(status.at("/application/detail").asText("healthy"))
                .filter(detail -> !detail.equals("healthy"))
                .map(detail -> "the application's health check fails (" + LogText.excerpt(detail) + ")");
    }

    /** Explains why this replica is not working. */
    String describe() {
        return "pod " + pod.name() + ": "
                + pod.containerError()
                        .or(() -> requestError)
                        .or(this::healthProblem)
                        .orElseGet(this::describeRole);
    }

    private String describeRole() {
        if (isLeader()) {
            return pod.unreadyContainer()
                    .map(name -> "container " + name + " is not ready")
                    .orElse("it is the leader, and its work is " + workState());
        }
        if (status.hasNonNull("waitingFor")) {
            return LogText.excerpt(status.at("/waitingFor/detail").asText());
        }
        if (!canTakeOver) {
            return "it cannot take over (check that the application has attached and that the instance is eligible)";
        }
        return leaderTerm() == 0 ? "there is no leader" : "the leader is still " + leaderInstance();
    }
}
