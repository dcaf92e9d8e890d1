package io.incumbent.election;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The state of this instance's work: its program, or an application with a session or a health check. A <em>run</em>
 * lasts from one start of the work until it stops. All methods are thread-safe, and none of them blocks.
 */
public interface WorkMonitor {

    /** Returns the state, or empty if no program, session or health check has reported one. */
    Optional<WorkState> state();

    /** Returns whether the proxy may send a request to the work. */
    boolean acceptsRequests(Term term);

    /** Returns whether signals may be delivered. */
    boolean acceptsDeliveries();

    /** @param term the term of the work, which matters only while it is starting or running */
    void reportState(WorkState state, Term term);

    /**
     * Records a failure. Call this before reporting that the work has stopped.
     *
     * @param restarts whether the work will restart in the same term, unless the leader hands over first
     */
    void reportFailure(WorkFailure failure, boolean restarts);

    /** Makes the leader hand over because of the failure that was just reported, even if it is the first one. */
    void requestHandover();

    /** Returns whether the latest run has failed, and the resulting handover has not been rejected. */
    boolean awaitsHandover();

    /** Returns the term of the latest run if that run is unhealthy. */
    Optional<Term> unhealthyTerm();

    /** Returns whether the health check is failing or the latest run has failed, even if it has not ended yet. */
    boolean hasFailed();

    /** Returns whether the work keeps failing in the given term, judging only by what this process has seen. */
    boolean keepsFailing(Term term);

    /** Returns whether the running program must be restarted, because it is unhealthy and no standby took over. */
    boolean needsRestart();

    /** Returns how many failures this process has recorded. */
    long failureCount();

    /** Records that the work did not stop within its time limit. */
    void reportOverrun(Term term);

    /** Returns the failures that count against this instance, as soon as they have been read from PostgreSQL. */
    CompletionStage<RecentFailures> failures();
}
