package io.incumbent.election.status;

import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.history.WorkSnapshot.FailingTask;
import io.incumbent.election.history.WorkSnapshot.Failure;
import io.incumbent.election.history.WorkSnapshot.Holder;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.Work;
import io.incumbent.election.work.WorkTracker.WorkStart;
import io.incumbent.platform.logging.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides whether the work of a group is failing, for the status, the metrics and the upgrade hook. The <em>holder</em>
 * is the leader according to the snapshot, which may be newer than the {@link Leader} that a caller passes in.
 */
public final class WorkHealth {

    private static final int MAX_LISTED_FAILURES = 5;

    private final WorkSnapshot snapshot;
    private final FailureHistory history;

    /** The consecutive failures from which the work has not recovered, latest first. */
    private final List<Failure> streak;

    public WorkHealth(WorkSnapshot snapshot) {
        this.snapshot = snapshot;
        this.history = new FailureHistory(snapshot);
        this.streak = history.inARow();
    }

    /** Returns the consecutive failures, but at least {@link WorkFailure#FAILURE_LIMIT} if the work is failing. */
    public long consecutiveFailures() {
        int count = streak.size();
        return isFailing() ? Math.max(count, WorkFailure.FAILURE_LIMIT) : count;
    }

    private boolean isFailing() {
        return hasUnresolvedFailure() || isStartLate() || !failingTasks().isEmpty();
    }

    private List<FailingTask> failingTasks() {
        return snapshot.holder().map(Holder::failingTasks).orElse(List.of());
    }

    private boolean isStartLate() {
        return holderStart().filter(WorkStart::isLate).isPresent();
    }

    private boolean hasUnresolvedFailure() {
        return hasReachedLimit() || isUnhealthy() || awaitsHealthyRun();
    }

    private boolean hasReachedLimit() {
        return streak.size() >= WorkFailure.FAILURE_LIMIT;
    }

    private Optional<WorkStart> holderStart() {
        return snapshot.holder().flatMap(Holder::start);
    }

    private boolean isUnhealthy() {
        return holderState().equals(WorkState.FAILED.code());
    }

    /** A failed health or readiness check stays unresolved until the work runs in another term or becomes stable. */
    private boolean awaitsHealthyRun() {
        if (streak.isEmpty() || snapshot.holder().isEmpty()) {
            return false;
        }
        var latest = streak.getFirst();
        boolean failedChecks =
                latest.hasCause(WorkFailure.Cause.UNHEALTHY) || latest.hasCause(WorkFailure.Cause.NOT_READY);
        boolean runsOnSuccessor = snapshot.holder().get().term() != latest.term()
                && (holderState().equals(WorkState.RUNNING.code())
                        || history.wasReadySince(latest, WorkFailure.STARTED_TIME));
        return failedChecks && !runsOnSuccessor && !history.wasReadySince(latest, WorkFailure.STABLE_RUN_TIME);
    }

    /** A leader that reports no work is assumed to be working. */
    private String holderState() {
        return snapshot.holder().flatMap(Holder::state).orElse(WorkState.RUNNING.code());
    }

    /** Describes the work, unless there is neither a state nor a failure to report. */
    Optional<Work> describe(Optional<Leader> leader) {
        var state = leader.flatMap(this::stateOf);
        var listed = history.recent().stream().limit(MAX_LISTED_FAILURES).toList();
        return state.isEmpty() && listed.isEmpty()
                ? Optional.empty()
                : Optional.of(new Work(state.orElse(null), isFailing(), listed));
    }

    /** @param leader empty if there is no leader, or if the stored state of its work is out of date */
    List<Finding> findings(Optional<Leader> leader) {
        if (leader.isPresent()) {
            return findingsOf(leader.get());
        }
        if (!isFailing()) {
            return List.of();
        }
        if (!hasUnresolvedFailure() && !isStartLate()) {
            return List.of(Finding.of(tasksSentence()).withProblem(Problem.WORK_FAILING));
        }
        var reason = hasUnresolvedFailure() ? failureSentence() : "The work was not ready within the start timeout.";
        return List.of(Finding.of(reason).withProblem(Problem.WORK_FAILING));
    }

    private List<Finding> findingsOf(Leader leader) {
        var findings = new ArrayList<Finding>();
        if (isInState(leader, WorkState.OVERDUE)) {
            findings.add(overdue(leader));
        }
        if (hasUnresolvedFailure()) {
            findings.add(failing(leader));
        }
        if (!failingTasks().isEmpty()) {
            findings.add(tasksFailing());
        }
        if (isInState(leader, WorkState.STARTING)) {
            findings.add(starting(leader));
        }
        return findings;
    }

    private Finding tasksFailing() {
        var reason = tasksSentence() + " This state clears once the task succeeds on any replica.";
        return Finding.degraded(Problem.WORK_FAILING, "task failing", reason)
                .withAction("Check the log of the application on host %s. Fix the task, or deploy it switched off."
                        .formatted(failingTasks().getFirst().hostname()))
                .withRunbook("IncumbentWorkFailing");
    }

    private String tasksSentence() {
        var tasks = failingTasks();
        var names =
                tasks.stream().limit(MAX_LISTED_FAILURES).map(FailingTask::name).toList();
        var rest = tasks.size() > names.size() ? " and %d more".formatted(tasks.size() - names.size()) : "";
        return (tasks.size() == 1 ? "The scheduled task %s keeps failing." : "The scheduled tasks %s keep failing.")
                .formatted(String.join(", ", names) + rest);
    }

    private Finding starting(Leader leader) {
        var elapsed =
                holderStart().map(it -> " for " + wholeSeconds(it.elapsed())).orElse("");
        var timeout = holderStart().flatMap(WorkStart::timeout).map(DurationText::of);
        if (!isStartLate()) {
            var limit = timeout.map(" The start timeout is %s."::formatted).orElse("");
            return Finding.of("The work on %s is not ready yet.%s".formatted(leader.name(), limit))
                    .withLabel("work starting" + elapsed);
        }
        var reason = "The work on %s has not become ready within the start timeout of %s."
                .formatted(leader.name(), timeout.orElseThrow());
        return Finding.degraded(Problem.WORK_FAILING, "work not ready" + elapsed, reason)
                .withAction(("Check the log of the program on host %s. If it needs more time, increase"
                                + " incumbent.application.start-timeout.")
                        .formatted(leader.hostname()))
                .withRunbook("IncumbentWorkFailing");
    }

    /** Formats a time as at least one second. The time can be negative if the database clock has been set back. */
    private static String wholeSeconds(Duration time) {
        return DurationText.of(Duration.ofSeconds(Math.max(1, time.toSeconds())));
    }

    private String failureSentence() {
        if (hasReachedLimit()) {
            return "The work keeps failing, most recently " + describeLatest();
        }
        return streak.isEmpty() ? "The work fails its health checks." : "The work has failed " + describeLatest();
    }

    private String describeLatest() {
        var latest = streak.getFirst();
        return "on %s (%s).".formatted(InstanceStatus.shortName(latest.instance()), describeCause(latest));
    }

    private static Finding overdue(Leader leader) {
        var reason = ("The application session on %s was told to stop, but is still working after the stop"
                        + " timeout. It keeps term %d so that two replicas do not work at the same time.")
                .formatted(leader.name(), leader.term());
        return Finding.degraded(Problem.DEGRADED, "work slow to stop", reason)
                .withAction(("Wait for the work to stop. If it is stuck, kill the application on host %s. If a"
                                + " standby is available, 'incumbent step-down --force --term %d' lets it start"
                                + " while that work still runs.")
                        .formatted(leader.hostname(), leader.term()));
    }

    private Finding failing(Leader leader) {
        var reason = failureSentence();
        var host = streak.isEmpty() ? leader.hostname() : streak.getFirst().hostname();
        var action = "Check the log of the program or application on host %s.".formatted(host);
        if (isUnhealthy()) {
            reason += " No standby has taken over.";
        } else if (isInState(leader, WorkState.RUNNING)) {
            var latest = streak.getFirst(); // The other causes are ruled out, so the streak is not empty.
            boolean moved = !InstanceStatus.shortName(latest.instance()).equals(leader.name());
            var time = hasReachedLimit()
                    ? WorkFailure.recoveryTime(latest.readyFor().orElse(Duration.ZERO))
                    : WorkFailure.STABLE_RUN_TIME;
            reason += moved ? " It is now running on %s.".formatted(leader.name()) : " It is running there again.";
            reason += " This state clears once the work has run for %s.".formatted(DurationText.of(time));
        }
        return Finding.degraded(Problem.WORK_FAILING, "work failing", reason)
                .withAction(action)
                .withRunbook("IncumbentWorkFailing");
    }

    private boolean isInState(Leader leader, WorkState state) {
        return stateOf(leader).filter(state.code()::equals).isPresent();
    }

    private Optional<String> stateOf(Leader leader) {
        return snapshot.holder()
                .filter(holder -> holder.term() == leader.term())
                .flatMap(Holder::state);
    }

    private static String describeCause(Failure failure) {
        return switch (failure.cause()) {
            // Release 0.1.0 stores "exited_early" for an exit with code 0 right after the start.
            case "exited", "exited_early" ->
                "the program exited with code " + failure.exitCode()
                        + (Objects.equals(failure.exitCode(), 0)
                                ? ", which needs --exit-zero=expected if it is normal"
                                : "");
            case "reported" -> "the application reported a failure";
            case "disconnected" -> "the application disconnected";
            case "unresponsive" -> "the application stopped responding";
            case "crashed" -> "the instance crashed";
            case "unhealthy" -> "the application failed its health checks";
            case "not_ready" -> "the program was not ready within the start timeout";
            default -> failure.cause().replace('_', ' ');
        };
    }
}
