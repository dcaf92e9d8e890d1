package io.incumbent.cli.smoke;

import io.incumbent.cli.http.HttpConnector;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Verifies that the new version works after an upgrade. Each attempt is one poll. Only public endpoints are queried,
 * so the check needs no API token.
 */
final class UpgradeCheck implements Retry.Attempt<String> {

    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** How long to tolerate an error that may be temporary, such as a failed image pull or a Role not yet in effect. */
    static final Duration ERROR_GRACE = Duration.ofSeconds(30);

    private final String selector;
    private final int port;
    private final UpgradeVerdict verdict;
    private final KubernetesApi kubernetes;
    private final HttpConnector http;
    private final Ticker ticker;
    private final NewVersionFailures failures = new NewVersionFailures();

    private Deadline rejectionDeadline;

    UpgradeCheck(SmokeTestSettings settings, KubernetesApi kubernetes, HttpConnector http, Ticker ticker) {
        this.selector = settings.selector();
        this.port = settings.httpPort();
        this.verdict = new UpgradeVerdict(settings.stableTime(), failures, ticker);
        this.kubernetes = kubernetes;
        this.http = http;
        this.ticker = ticker;
        this.rejectionDeadline = Deadline.after(ERROR_GRACE, ticker.nanos());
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
        return switch (verdict.judge(replicas, rollout.complete(), historyError, polledAt)) {
            case UpgradeVerdict.Result.Passed(var reason) -> reason;
            case UpgradeVerdict.Result.Pending(var reason) -> throw new IOException(reason); // Retry polls again.
            case UpgradeVerdict.Result.Failed(var reason) -> throw new SmokeTestFailure(reason);
        };
    }

    /** A rejection by the Kubernetes API is retried like an I/O error, until rejections have lasted for ERROR_GRACE. */
    private Rollout readRollout() throws IOException, SmokeTestFailure {
        try {
            var rollout = Rollout.read(kubernetes, selector);
            rejectionDeadline = Deadline.after(ERROR_GRACE, ticker.nanos());
            return rollout;
        } catch (IOException e) {
            // Restart the grace period, because an API server that has just restarted can reject valid credentials.
            rejectionDeadline = Deadline.after(ERROR_GRACE, ticker.nanos());
            throw e;
        } catch (SmokeTestFailure e) {
            if (rejectionDeadline.hasPassed(ticker.nanos())) {
                throw e;
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Passes the status of the replicas and the leadership history to {@link #failures}. If no replica provides the
     * history, returns the last error instead of throwing it, because a stable leader can be verified without it.
     */
    private Optional<String> collectFailures(Rollout rollout, List<Replica> replicas) {
        var responding = replicas.stream().filter(Replica::responded).toList();
        responding.forEach(failures::observe);
        var error = "no instance responded";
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
                error = "GET " + url + " returned HTTP " + response.excerpt();
            } catch (IOException e) {
                error = String.valueOf(e.getMessage());
            }
        }
        return Optional.of(error);
    }
}
