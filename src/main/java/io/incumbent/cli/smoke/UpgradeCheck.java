package io.incumbent.cli.smoke;

import io.incumbent.cli.http.HttpConnector;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Verifies that the new version works after an upgrade. Each attempt is one poll.
 *
 * <p>A failure of a session always ends its term. The work is therefore stable once a healthy pod of the new version
 * has held one term for the stable time, and a failed poll in between loses no information. Only public endpoints are
 * queried, so the check needs no API token.
 */
final class UpgradeCheck implements Retry.Attempt<String> {

    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** How long an error may last that can be temporary, such as a failed image pull or a Role not yet in effect. */
    static final Duration ERROR_GRACE = Duration.ofSeconds(30);

    /** A single failure only restarts the stable time, because its cause may be unrelated to the new version. */
    private static final int FAILURE_LIMIT = 2;

    private final String selector;
    private final int port;
    private final Duration stableTime;
    private final KubernetesApi kubernetes;
    private final HttpConnector http;
    private final Ticker ticker;
    private final NewVersionFailures failures = new NewVersionFailures();

    private Deadline apiErrorDeadline;
    private Optional<Deadline> podErrorDeadline = Optional.empty();
    private Optional<Window> window = Optional.empty();

    /** A period in which the term and the incarnations, which are keyed by pod UID, must stay the same. */
    private record Window(long term, Map<String, String> incarnations, Deadline end) {}

    UpgradeCheck(SmokeTestSettings settings, KubernetesApi kubernetes, HttpConnector http, Ticker ticker) {
        this.selector = settings.selector();
        this.port = settings.httpPort();
        this.stableTime = settings.stableTime();
        this.kubernetes = kubernetes;
        this.http = http;
        this.ticker = ticker;
        this.apiErrorDeadline = Deadline.after(ERROR_GRACE, ticker.nanos());
    }

    @Override
    public String run() throws IOException, SmokeTestFailure {
        long polledAt = ticker.nanos();
        var rollout = readRollout();
        if (rollout.replicas() == 0) {
            return "the workload is scaled to zero, so there is nothing to check";
        }
        var replicas = rollout.newPods().stream()
                .map(pod -> Replica.query(pod, http, port))
                .toList();
        var historyError = collectFailures(rollout, replicas);
        if (failures.duringCheck().size() >= FAILURE_LIMIT) {
            throw new SmokeTestFailure("the new version keeps failing: " + String.join("; ", failures.duringCheck()));
        }
        var leader = replicas.stream().filter(Replica::isWorking).findFirst();
        if (leader.isPresent()) {
            requireStable(List.of(leader.get()), polledAt);
            return "the new version has been the leader for " + DurationText.of(stableTime) + " without failing (pod "
                    + leader.get().pod().name() + ", term " + leader.get().leaderTerm() + ")";
        }
        if (rollout.complete() && replicas.stream().allMatch(this::isStandbyOfAnotherRelease)) {
            requireStable(replicas, polledAt);
            if (historyError.isPresent()) {
                throw historyError.get();
            }
            return judgeStandbys(replicas.getFirst().leaderInstance());
        }
        throw notWorking(replicas);
    }

    private Rollout readRollout() throws IOException, SmokeTestFailure {
        try {
            var rollout = Rollout.read(kubernetes, selector);
            apiErrorDeadline = Deadline.after(ERROR_GRACE, ticker.nanos());
            return rollout;
        } catch (IOException e) {
            // An API server that has just restarted can briefly reject valid credentials.
            apiErrorDeadline = Deadline.after(ERROR_GRACE, ticker.nanos());
            throw e;
        } catch (SmokeTestFailure e) {
            if (apiErrorDeadline.hasPassed(ticker.nanos())) {
                throw e;
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the error if the history is unavailable. A stable leader can be verified without it. */
    private Optional<IOException> collectFailures(Rollout rollout, List<Replica> replicas) {
        var responding = replicas.stream().filter(Replica::responded).toList();
        responding.forEach(failures::observe);
        var error = new IOException("no instance responded");
        for (var replica : responding) {
            try {
                var url = replica.pod().url(port, "/leadership/history");
                var response = http.get(url);
                var history = response.json().path("history");
                if (history.isArray()) {
                    var now = Instant.parse(replica.status().path("asOf").asText());
                    failures.observeHistory(history, rollout.newPods(), now);
                    return Optional.empty();
                }
                error = new IOException("GET " + url + " returned HTTP " + response.excerpt());
            } catch (IOException e) {
                error = e;
            }
        }
        return Optional.of(error);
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
        // A pod that did not respond keeps its window, because its next response shows whether it was interrupted.
        window = window.filter(open -> replicas.stream()
                .anyMatch(replica -> !replica.responded()
                        && open.incarnations().containsKey(replica.pod().uid())));
        if (replicas.isEmpty()) {
            return new IOException("there is no pod of the new version");
        }
        var reason = "the new version is not working: "
                + replicas.stream().map(Replica::describe).collect(Collectors.joining("; ")) + latestFailure();
        if (replicas.stream().allMatch(Replica::isFailing)
                || replicas.stream().anyMatch(replica -> replica.isLeader() && replica.isFailing())) {
            var deadline = podErrorDeadline.orElseGet(() -> Deadline.after(ERROR_GRACE, ticker.nanos()));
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
