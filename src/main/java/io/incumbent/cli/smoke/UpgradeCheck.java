package io.incumbent.cli.smoke;

import io.incumbent.cli.http.HttpConnector;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;

/**
 * Verifies that the new version works after an upgrade. Each attempt is one poll. It reads only the pods and what
 * their instances tell any caller, so it needs no API token.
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

    private Deadline rejectionDeadline;

    UpgradeCheck(SmokeTestSettings settings, KubernetesApi kubernetes, HttpConnector http, Ticker ticker) {
        this.selector = settings.selector();
        this.port = settings.httpPort();
        this.verdict = new UpgradeVerdict(settings.stableTime(), ticker);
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
        var replicas = new ArrayList<Replica>();
        for (var pod : rollout.newPods()) {
            replicas.add(Replica.query(pod, http, port));
        }
        return switch (verdict.judge(replicas, rollout.complete(), polledAt)) {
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
}
