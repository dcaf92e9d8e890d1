package io.incumbent.election.eligibility;

import io.incumbent.election.work.WorkEvent;
import io.incumbent.platform.logging.Log;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Tracks the health of the application that runs next to this instance. The application is unhealthy until its first
 * successful check, and again after several consecutive failures.
 *
 * <p>One failed check disqualifies this instance as a successor, but a leader steps down only after several. If all
 * applications fail at the same time, the standbys are therefore disqualified first, and the leader keeps leadership.
 */
public final class ApplicationHealth {

    private static final Log LOG = Log.of(ApplicationHealth.class);

    private final Eligibility eligibility;
    private final Optional<Callable<Optional<String>>> probe;

    private boolean firstCheckDone;
    private Instant failingSince = Instant.now();
    private volatile Status status = new Status(false, "not checked yet", failingSince);

    /**
     * The current health of the application.
     *
     * @param detail the result of the most recent check
     * @param since the wall-clock time at which the application became healthy or started to fail
     */
    public record Status(boolean healthy, String detail, Instant since) {}

    /**
     * Creates a tracker that uses the given probe.
     *
     * @param probe a blocking check that returns the problem, if any, and whose {@code toString()} returns the URL that
     *     it checks; empty if no health check is configured
     */
    public ApplicationHealth(Eligibility eligibility, Optional<Callable<Optional<String>>> probe) {
        this.eligibility = eligibility;
        this.probe = probe;
        probe.ifPresent(_ -> eligibility.work().apply(new WorkEvent.ChecksEnabled()));
        eligibility.reportQuietly(
                Eligibility.Source.APPLICATION, unhealthyReason().map(Ineligibility.Unhealthy::new));
    }

    /** Returns the application's status, or empty if no health check is configured. */
    public Optional<Status> status() {
        return probe.map(_ -> status);
    }

    private Optional<String> unhealthyReason() {
        var current = status;
        if (current.healthy()) {
            return Optional.empty();
        }
        return probe.map(target -> "the application at " + target + " has been unhealthy since "
                + current.since().truncatedTo(ChronoUnit.SECONDS) + ": " + current.detail());
    }

    /** Performs one health check, and blocks until it has finished. */
    public void check() throws Exception {
        if (probe.isPresent()) {
            recordResult(probe.get().call());
        }
    }

    private synchronized void recordResult(Optional<String> problem) {
        var previous = status;
        var work = eligibility.work();
        boolean wasFailing = work.current().failedChecks() > 0;
        work.apply(new WorkEvent.Checked(problem.isEmpty()));
        boolean healthy = work.current().isHealthy();
        var now = Instant.now();
        if (problem.isPresent() && !wasFailing) {
            failingSince = now;
        }
        var healthySince = previous.healthy() ? previous.since() : now;
        var since = healthy ? healthySince : failingSince;
        status = new Status(healthy, problem.orElse("healthy"), since);

        if (healthy != previous.healthy() || !firstCheckDone) {
            logStatus();
        }
        firstCheckDone = true;

        eligibility.report(
                Eligibility.Source.APPLICATION,
                unhealthyReason()
                        .<Ineligibility>map(Ineligibility.Unhealthy::new)
                        .or(() -> problem.map(_ -> new Ineligibility.FailedHealthCheck())));
    }

    private void logStatus() {
        unhealthyReason()
                .ifPresentOrElse(
                        reason -> LOG.warn("this instance is not eligible for election because " + reason),
                        () -> LOG.info("the application at " + probe.orElseThrow()
                                + " is healthy, so it no longer prevents this instance from being elected"));
    }
}
