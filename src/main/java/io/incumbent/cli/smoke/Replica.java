package io.incumbent.cli.smoke;

import io.incumbent.cli.http.HttpConnector;
import io.incumbent.election.WorkState;
import java.io.IOException;
import java.util.Optional;

/**
 * A pod of the new version, and what its instance reports.
 *
 * @param state empty if the request failed
 * @param canTakeOver whether the instance is an available standby
 */
record Replica(ReleasePod pod, Optional<InstanceState> state, boolean canTakeOver, Optional<String> requestError) {

    static Replica query(ReleasePod pod, HttpConnector http, int port) throws SmokeTestFailure {
        try {
            var url = pod.url(port, "/follower");
            var response = http.get(url);
            if (!response.json().has("role")) {
                throw new IOException("GET " + url + " returned HTTP " + response.excerpt());
            }
            var state = InstanceState.parse(response.json());
            return new Replica(pod, Optional.of(state), response.status() == 200, Optional.empty());
        } catch (IOException e) {
            return new Replica(pod, Optional.empty(), false, Optional.of(String.valueOf(e.getMessage())));
        }
    }

    boolean responded() {
        return state.isPresent();
    }

    boolean isLeader() {
        return state.filter(InstanceState::isLeader).isPresent();
    }

    /** Returns the term of the leader that this instance knows of, or 0 if there is none. */
    long leaderTerm() {
        return state.map(InstanceState::leaderTerm).orElse(0L);
    }

    /** A leader that has no program, session or health check works for its whole term. */
    boolean isWorking() {
        return isLeader()
                && (work().isEmpty() || workIs(WorkState.RUNNING))
                && pod.unreadyContainer().isEmpty();
    }

    private Optional<InstanceState.Work> work() {
        return state.flatMap(InstanceState::work);
    }

    private boolean workIs(WorkState expected) {
        return work().filter(work -> work.is(expected)).isPresent();
    }

    /** Returns whether the leader's program is about to run, for example after it has exited in order to restart. */
    boolean isBetweenRuns() {
        return isLeader() && (workIs(WorkState.STOPPED) || workIs(WorkState.STARTING));
    }

    long failureCount() {
        return work().map(InstanceState.Work::failureCount).orElse(0L);
    }

    /** Returns whether the status of the group says that its work is failing. */
    boolean reportsFailingGroup() {
        return work().filter(InstanceState.Work::failing).isPresent();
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
        return pod.containerError().isPresent() || (isLeader() && workIs(WorkState.FAILED));
    }

    /** Returns a value that changes if a container restarts or the work fails between two polls. */
    String incarnation() {
        return pod.restarts() + " " + failureCount();
    }

    /** Explains why this replica is not working. */
    String describe() {
        return "pod " + pod.name() + ": "
                + pod.containerError().or(() -> requestError).orElseGet(this::describeRole);
    }

    private String describeRole() {
        if (isLeader()) {
            if (workIs(WorkState.FAILED)) {
                return "it is the leader, and its health check fails";
            }
            return pod.unreadyContainer()
                    .map(name -> "container " + name + " is not ready")
                    .or(() -> work().map(work -> "it is the leader, and its work is " + work.state()))
                    .orElse("it is the leader");
        }
        if (!canTakeOver) {
            return "it cannot take over (check that the application has attached and that the instance is eligible)";
        }
        return leaderTerm() == 0
                ? "there is no leader (run 'incumbent status' in the pod for the reason)"
                : "another pod is the leader of term " + leaderTerm();
    }
}
