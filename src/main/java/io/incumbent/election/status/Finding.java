package io.incumbent.election.status;

import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import java.util.Optional;

/**
 * Something that the status reports about a group. {@link Verdict} combines the findings.
 *
 * @param reason sentences that describe the finding, or an empty string if another finding already does
 * @param label a few words for the headline
 * @param state the state of the group, unless a more urgent finding has one
 * @param problem why the group needs attention
 * @param action what an operator should do
 * @param runbook the name of the alert whose runbook applies
 */
public record Finding(
        String reason,
        Optional<String> label,
        Optional<State> state,
        Optional<Problem> problem,
        Optional<String> action,
        Optional<String> runbook) {

    /** Returns a finding that only adds to the explanation. */
    public static Finding of(String reason) {
        return new Finding(
                reason, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns a finding that degrades the group. */
    public static Finding degraded(Problem problem, String label, String reason) {
        return of(reason).withState(State.DEGRADED).withProblem(problem).withLabel(label);
    }

    public Finding withLabel(String text) {
        return new Finding(reason, Optional.of(text), state, problem, action, runbook);
    }

    Finding withState(State value) {
        return new Finding(reason, label, Optional.of(value), problem, action, runbook);
    }

    public Finding withProblem(Problem value) {
        return new Finding(reason, label, state, Optional.of(value), action, runbook);
    }

    public Finding withAction(String text) {
        return new Finding(reason, label, state, problem, Optional.of(text), runbook);
    }

    public Finding withRunbook(String alert) {
        return new Finding(reason, label, state, problem, action, Optional.of(alert));
    }
}
