package io.incumbent.cli.smoke;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides from the polls of the {@link UpgradeCheck} whether the new version works.
 *
 * <p>Each instance counts the failures of its work. The work is therefore stable once a healthy pod of the new version
 * has kept its term and its count for the stable time, and a failed poll in between loses no information.
 */
final class UpgradeVerdict {

    /** A single failure only restarts the stable time, because its cause may be unrelated to the new version. */
    private static final int FAILURE_LIMIT = 2;

    private final Duration stableTime;
    private final NewVersionFailures failures;
    private final Ticker ticker;
    private Optional<Deadline> podErrorDeadline = Optional.empty();
    private Optional<Window> window = Optional.empty();

    /** A period in which the term and the incarnations, which are keyed by pod UID, must stay the same. */
    private record Window(long term, Map<String, String> incarnations, Deadline end) {}

    UpgradeVerdict(Duration stableTime, NewVersionFailures failures, Ticker ticker) {
        this.stableTime = stableTime;
        this.failures = failures;
        this.ticker = ticker;
    }

    /**
     * Returns why the new version has passed.
     *
     * @throws IOException if it is too early to tell
     */
    String judge(List<Replica> replicas, boolean rolloutComplete, Optional<IOException> historyError, long polledAt)
            throws IOException, SmokeTestFailure {
        if (failures.duringCheck().size() >= FAILURE_LIMIT) {
            throw new SmokeTestFailure("the new version keeps failing: " + String.join("; ", failures.duringCheck()));
        }
        boolean failing = failures.hasAny() && replicas.stream().anyMatch(Replica::reportsFailingWork);
        if (failing && failures.reportedDuringCheck() >= FAILURE_LIMIT) {
            throw new SmokeTestFailure("the new version keeps failing. Run 'incumbent status' to see the causes.");
        }
        var leader = replicas.stream().filter(Replica::isWorking).findFirst();
        if (leader.isPresent()) {
            requireStable(List.of(leader.get()), polledAt);
            if (failing) {
                throw new IOException("the new version has not recovered from its failures yet" + latestFailure());
            }
            return "the new version has been the leader for " + DurationText.of(stableTime) + " without failing (pod "
                    + leader.get().pod().name() + ", term " + leader.get().leaderTerm() + ")";
        }
        if (rolloutComplete && replicas.stream().allMatch(this::isStandbyOfAnotherRelease)) {
            requireStable(replicas, polledAt);
            if (historyError.isPresent()) {
                throw historyError.get();
            }
            return judgeStandbys(replicas.getFirst().leaderInstance());
        }
        throw notWorking(replicas);
    }

    private boolean isStandbyOfAnotherRelease(Replica replica) {
        return replica.isHealthyStandby()
                && replica.leaderTerm() > 0
                && !failures.isNewInstance(replica.leaderInstance());
    }

    private String judgeStandbys(String leader) throws SmokeTestFailure {
        if (!failures.recentTerms().isEmpty()) {
            throw new SmokeTestFailure("the new version failed, and " + leader + " in another release took over: "
                    + failures.recentTerms().getLast());
        }
        return "all new pods have been healthy standbys for " + DurationText.of(stableTime)
                + ". Their work was not tested, because the leader " + leader + " is in another release.";
    }

    /** Starts or continues the window, and throws unless it had ended before this poll began. */
    private void requireStable(List<Replica> replicas, long polledAt) throws IOException {
        long term = replicas.getFirst().leaderTerm();
        var incarnations = replicas.stream()
                .collect(Collectors.toMap(replica -> replica.pod().uid(), Replica::incarnation));
        var current = window.filter(
                        open -> open.term() == term && open.incarnations().equals(incarnations))
                .orElseGet(() -> new Window(term, incarnations, Deadline.after(stableTime, ticker.nanos())));
        window = Optional.of(current);
        podErrorDeadline = Optional.empty();
        if (!current.end().hasPassed(polledAt)) {
            throw new IOException("the new version has not been stable for " + DurationText.of(stableTime) + " yet"
                    + latestFailure());
        }
    }

    /** Returns the reason to keep waiting, or throws if the new pods have been failing for too long. */
    private IOException notWorking(List<Replica> replicas) throws SmokeTestFailure {
        // Such a pod keeps its window, because its next response shows whether its work has failed.
        window = window.filter(open -> replicas.stream()
                .anyMatch(replica -> (!replica.responded() || replica.isBetweenRuns())
                        && open.incarnations().containsKey(replica.pod().uid())));
        if (replicas.isEmpty()) {
            return new IOException("there is no pod of the new version");
        }
        var reason = "the new version is not working: "
                + replicas.stream().map(Replica::describe).collect(Collectors.joining("; ")) + latestFailure();
        if (replicas.stream().allMatch(Replica::isFailing)
                || replicas.stream().anyMatch(replica -> replica.isLeader() && replica.isFailing())) {
            var deadline = podErrorDeadline.orElseGet(() -> Deadline.after(UpgradeCheck.ERROR_GRACE, ticker.nanos()));
            podErrorDeadline = Optional.of(deadline);
            if (deadline.hasPassed(ticker.nanos())) {
                throw new SmokeTestFailure(reason);
            }
        }
        return new IOException(reason);
    }

    private String latestFailure() {
        var known = failures.duringCheck().isEmpty() ? failures.recentTerms() : failures.duringCheck();
        return known.isEmpty() ? "" : ". Latest failure: " + known.getLast();
    }
}
