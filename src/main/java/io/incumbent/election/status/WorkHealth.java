package io.incumbent.election.status;

import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.history.WorkSnapshot.Failure;
import io.incumbent.election.history.WorkSnapshot.Holder;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.GroupStatus.Work;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Evaluates the work of a group, which is a long-running program or an application session. */
public final class WorkHealth {

    private static final Duration MAX_FAILURE_AGE = Duration.ofHours(24);
    private static final int MAX_LISTED_FAILURES = 5;

    private final WorkSnapshot snapshot;
    private final List<Failure> failures;

    public WorkHealth(WorkSnapshot snapshot) {
        this.snapshot = snapshot;
        var oldest = snapshot.now().minus(MAX_FAILURE_AGE);
        this.failures = snapshot.failures().stream()
                .filter(failure -> failure.failedAt().isAfter(oldest))
                .toList();
    }

    /** Returns the number of quick failures since the work last ran for a minute on any instance. */
    public long consecutiveFailures() {
        if (failures.isEmpty() || isForgotten(failures.getFirst()) || hasStableLeaderWithoutWork()) {
            return 0;
        }
        return failures.stream()
                .takeWhile(failure -> failure.quick()
                        && snapshot.stableAt().map(failure.failedAt()::isAfter).orElse(true))
                .count();
    }

    private boolean isForgotten(Failure latest) {
        return latest.failedAt().plus(WorkFailure.MEMORY).isBefore(snapshot.now());
    }

    /** Such a leader never reports a stable run. It may run an earlier release, for example after a rollback. */
    private boolean hasStableLeaderWithoutWork() {
        return snapshot.holder()
                .filter(holder ->
                        holder.state().isEmpty() && holder.ledFor().compareTo(WorkFailure.STABLE_RUN_TIME) >= 0)
                .isPresent();
    }

    boolean keepsFailing() {
        return consecutiveFailures() >= WorkFailure.QUICK_FAILURE_LIMIT;
    }

    /** Describes the work, unless there is neither a state nor a failure to report. */
    Optional<Work> describe(Optional<Leader> leader) {
        var state = leader.flatMap(this::stateOf);
        var listed = failures.stream().limit(MAX_LISTED_FAILURES).toList();
        return state.isEmpty() && listed.isEmpty()
                ? Optional.empty()
                : Optional.of(new Work(state.orElse(null), keepsFailing(), listed));
    }

    /** Returns the summary of a group that is degraded by its work, or empty if it is not. */
    Optional<Summary> degradation(Leader leader) {
        return isInState(leader, WorkState.OVERDUE)
                ? Optional.of(overdue(leader))
                : failureSentence().map(sentence -> failing(leader, sentence));
    }

    /** Returns a sentence about the failures if the work keeps failing. */
    Optional<String> failureSentence() {
        if (!keepsFailing()) {
            return Optional.empty();
        }
        var latest = failures.getFirst();
        return Optional.of("The work keeps failing within a minute of starting, most recently on %s (%s)."
                .formatted(InstanceNames.of(latest.instance()), describeCause(latest)));
    }

    private static Summary overdue(Leader leader) {
        var reason = ("A failback is waiting for the application session on %s, which is still working after the stop"
                        + " timeout. It keeps term %d so that two replicas do not work at the same time.")
                .formatted(leader.name(), leader.term());
        return new Summary(State.DEGRADED, "Leader: %s (work slow to stop)".formatted(leader.name()), reason)
                .withAction("Wait for the work to stop, or run 'incumbent step-down', which enforces the time limit.");
    }

    private Summary failing(Leader leader, String failureSentence) {
        var latest = failures.getFirst();
        var reason = failureSentence;
        if (isInState(leader, WorkState.RUNNING)) {
            boolean moved = !InstanceNames.of(latest.instance()).equals(leader.name());
            reason += moved ? " It is now running on %s.".formatted(leader.name()) : " It has been restarted there.";
        }
        reason += " This state clears once the work has run for a minute.";
        return new Summary(State.DEGRADED, "Leader: %s (work failing)".formatted(leader.name()), reason)
                .withAction("Check the log of the program or application on host %s.".formatted(latest.hostname()))
                .withRunbook("IncumbentWorkFailing");
    }

    private boolean isInState(Leader leader, WorkState state) {
        return stateOf(leader).filter(state.key()::equals).isPresent();
    }

    /** The leader was determined by an earlier query, so the snapshot may already describe its successor. */
    private Optional<String> stateOf(Leader leader) {
        return snapshot.holder()
                .filter(holder -> holder.term() == leader.term())
                .flatMap(Holder::state);
    }

    private static String describeCause(Failure failure) {
        return switch (failure.cause()) {
            case "exited" -> "the program exited with code " + failure.exitCode();
            case "reported" -> "the application reported a failure";
            case "disconnected" -> "the application disconnected";
            case "unresponsive" -> "the application stopped responding";
            case "crashed" -> "the instance crashed";
            case "unhealthy" -> "the application failed its health checks";
            default -> failure.cause().replace('_', ' ');
        };
    }
}
