package io.incumbent.election.routing;

import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps this instance from bidding while its workload may have a pod without Incumbent. The instance stays healthy
 * meanwhile, so the rollout continues and removes that pod.
 *
 * <p>Once open, the gate never closes again. It opens in any of these cases:
 *
 * <ul>
 *   <li>The Kubernetes API lists no such pod.
 *   <li>The group has a leader, so its work has already begun.
 *   <li>The API is unavailable, has never listed such a pod, and the group has had a term. An earlier term is not
 *       enough on its own, because Incumbent may have been removed from the workload since then.
 * </ul>
 */
public final class AdoptionGate {

    private static final Log LOG = Log.of(AdoptionGate.class);

    public static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The network rules and the permissions of a new pod can take a moment to apply. */
    public static final Duration API_GRACE = Duration.ofSeconds(2);

    /** The facts that the gate decides from. Only {@link #hasLeader} never blocks. */
    public interface Facts {
        List<String> podsWithoutIncumbent() throws ApiException, InterruptedException;

        boolean hasLeader();

        /** Returns false if that is unknown. */
        boolean hasHadTerm();
    }

    private final Eligibility eligibility;
    private final Facts facts;
    private final Ticker ticker;
    private final Deadline apiGraceEnd;
    private boolean sawPodWithoutIncumbent;
    private boolean apiErrorLogged;

    /** Makes the instance ineligible. Create the gate before the election starts. */
    public AdoptionGate(Eligibility eligibility, Facts facts, Ticker ticker) {
        this.eligibility = eligibility;
        this.facts = facts;
        this.ticker = ticker;
        this.apiGraceEnd = Deadline.after(API_GRACE, ticker.nanos());
        report(Optional.of("checking whether the workload has pods without Incumbent"));
    }

    /** Returns whether the gate is open. If it is not, call this method again after {@link #POLL_INTERVAL}. */
    public boolean tryOpen() throws InterruptedException {
        var problem = facts.hasLeader() ? Optional.<String>empty() : findProblem();
        report(problem);
        return problem.isEmpty();
    }

    private Optional<String> findProblem() throws InterruptedException {
        try {
            var pods = facts.podsWithoutIncumbent();
            return pods.isEmpty() ? Optional.empty() : Optional.of(awaitPods(pods));
        } catch (ApiException e) {
            return handleApiError(e);
        }
    }

    private String awaitPods(List<String> pods) {
        var problem = "the election waits until the pods without Incumbent have stopped: "
                + LogText.excerpt(String.join(", ", pods));
        if (!sawPodWithoutIncumbent) {
            LOG.warn(problem);
        }
        sawPodWithoutIncumbent = true;
        return problem;
    }

    private Optional<String> handleApiError(ApiException error) {
        var problem = "the election waits until this instance can check for pods without Incumbent: "
                + error.getMessage() + ". To elect a leader without that check, set adoptionCheck.enabled=false in the"
                + " Helm chart, or remove incumbent.kubernetes.workload-selector";
        if (apiGraceEnd.hasPassed(ticker.nanos())) {
            if (!sawPodWithoutIncumbent && facts.hasHadTerm()) {
                return Optional.empty();
            }
            if (!apiErrorLogged) {
                LOG.warn(problem);
            }
            apiErrorLogged = true;
        }
        return Optional.of(problem);
    }

    private void report(Optional<String> problem) {
        eligibility.report(Eligibility.Source.ADOPTION, problem.map(Ineligibility.Adopting::new));
    }
}
