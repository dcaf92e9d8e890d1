package io.incumbent.cli.smoke;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides from the polls of the {@link UpgradeCheck} whether the new version works.
 *
 * <p>The work is stable once a healthy pod of the new version has kept its term and its <em>incarnation</em> for the
 * stable time. An incarnation is a value that changes with every container restart or failure of the work, so a missed
 * poll hides no failure.
 */
final class UpgradeVerdict {

    /** A single failure only restarts the stable time, because its cause may be unrelated to the new version. */
    private static final int FAILURE_LIMIT = 2;

    private final Duration stableTime;
    private final NewVersionFailures failures = new NewVersionFailures();
    private final Ticker ticker;

    /** The end of the grace period for failing pods. The first failing poll sets it, and a healthy one clears it. */
    private Optional<Deadline> podErrorDeadline = Optional.empty();

    private Optional<Window> window = Optional.empty();

    sealed interface Result {
        record Passed(String reason) implements Result {}

        /** It is too early to tell. */
        record Pending(String reason) implements Result {}

        record Failed(String reason) implements Result {}
    }

    /** The stable time in progress. It starts over if the term or an incarnation, keyed by pod UID, changes. */
    private record Window(long term, Map<String, String> incarnations, Deadline end) {}

    UpgradeVerdict(Duration stableTime, Ticker ticker) {
        this.stableTime = stableTime;
        this.ticker = ticker;
    }

    Result judge(List<Replica> replicas, boolean rolloutComplete, long polledAt) {
        replicas.forEach(failures::observe);
        if (failures.duringCheck().size() >= FAILURE_LIMIT) {
            return new Result.Failed("the new version keeps failing: " + String.join("; ", failures.duringCheck())
                    + ". Run 'incumbent history' to see the causes.");
        }
        var leader = replicas.stream().filter(Replica::isWorking).findFirst();
        if (leader.isPresent()) {
            // The status covers the whole group, so blame the new version only if one of its own replicas has failed.
            boolean unrecovered =
                    failures.anyReplicaHasFailed() && replicas.stream().anyMatch(Replica::reportsFailingGroup);
            return judgeLeader(leader.get(), unrecovered, polledAt);
        }
        if (rolloutComplete && followAnotherRelease(replicas)) {
            return judgeStandbys(replicas, polledAt);
        }
        return judgeWithoutWork(replicas);
    }

    /** If every pod of the release is a standby in the same term, the leader of that term is in another release. */
    private static boolean followAnotherRelease(List<Replica> replicas) {
        long term = replicas.getFirst().leaderTerm();
        return term > 0 && replicas.stream().allMatch(it -> it.isHealthyStandby() && it.leaderTerm() == term);
    }

    private Result judgeLeader(Replica leader, boolean unrecovered, long polledAt) {
        if (!startOrContinueWindow(List.of(leader)).hasPassed(polledAt)) {
            return notStableYet();
        }
        if (unrecovered) {
            return new Result.Pending("the new version has not recovered from its failures yet" + latestFailure());
        }
        return new Result.Passed("the new version has been the leader for %s without failing (pod %s, term %s)"
                .formatted(DurationText.of(stableTime), leader.pod().name(), leader.leaderTerm()));
    }

    private Result judgeStandbys(List<Replica> standbys, long polledAt) {
        if (!startOrContinueWindow(standbys).hasPassed(polledAt)) {
            return notStableYet();
        }
        if (failures.latest().isPresent()) {
            return new Result.Failed("the new version failed, and another release took over" + latestFailure());
        }
        return new Result.Passed("all new pods have been healthy standbys for " + DurationText.of(stableTime)
                + ". Their work was not tested, because the leader is in another release.");
    }

    /** Records a poll that found the replicas healthy, and returns the end of their window. */
    private Deadline startOrContinueWindow(List<Replica> replicas) {
        long term = replicas.getFirst().leaderTerm();
        var incarnations = replicas.stream()
                .collect(Collectors.toMap(replica -> replica.pod().uid(), Replica::incarnation));
        if (window.isEmpty()
                || window.get().term() != term
                || !window.get().incarnations().equals(incarnations)) {
            window = Optional.of(new Window(term, incarnations, Deadline.after(stableTime, ticker.nanos())));
        }
        podErrorDeadline = Optional.empty();
        return window.get().end();
    }

    private Result notStableYet() {
        return new Result.Pending(
                "the new version has not been stable for " + DurationText.of(stableTime) + " yet" + latestFailure());
    }

    /** Returns whether a pod of the window may still be healthy, because it did not respond or is between runs. */
    private static boolean hasPossiblyHealthyPod(Window window, List<Replica> replicas) {
        return replicas.stream()
                .filter(replica ->
                        window.incarnations().containsKey(replica.pod().uid()))
                .anyMatch(replica -> !replica.responded() || replica.isBetweenRuns());
    }

    /** Keeps waiting, unless the new pods have been failing for too long. */
    private Result judgeWithoutWork(List<Replica> replicas) {
        if (window.isPresent() && !hasPossiblyHealthyPod(window.get(), replicas)) {
            window = Optional.empty();
        }
        if (replicas.isEmpty()) {
            return new Result.Pending("there is no pod of the new version");
        }
        var reason = "the new version is not working: "
                + replicas.stream().map(Replica::describe).collect(Collectors.joining("; ")) + latestFailure();
        boolean leaderFails = replicas.stream().anyMatch(replica -> replica.isLeader() && replica.isFailing());
        if (!leaderFails && !replicas.stream().allMatch(Replica::isFailing)) {
            return new Result.Pending(reason);
        }
        if (podErrorDeadline.isEmpty()) {
            podErrorDeadline = Optional.of(Deadline.after(UpgradeCheck.ERROR_GRACE, ticker.nanos()));
        }
        return podErrorDeadline.get().hasPassed(ticker.nanos())
                ? new Result.Failed(reason)
                : new Result.Pending(reason);
    }

    private String latestFailure() {
        return failures.latest().map(". Latest failure: "::concat).orElse("");
    }
}
