package io.incumbent.election.eligibility;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.ProgramProbe.Kind;
import io.incumbent.election.WorkState;
import io.incumbent.election.work.WorkEvent;
import io.incumbent.election.work.WorkRun;
import io.incumbent.platform.logging.Log;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Performs the health checks, passes their results to the {@link WorkTracker}, and describes them.
 *
 * <p>The health of an application that also runs on standbys affects eligibility. One failed check disqualifies this
 * instance as a successor, but a leader steps down only after several. If all applications fail at the same time, the
 * standbys are therefore disqualified first, and the leader keeps leadership.
 */
public final class ApplicationHealth {

    private static final Log LOG = Log.of(ApplicationHealth.class);

    /** After this time, the log says why a program is still starting, in case its check is misconfigured. */
    private static final Duration SLOW_START = Duration.ofSeconds(10);

    private final Eligibility eligibility;
    private final WorkTracker work;
    private final HealthCheck check;

    private boolean firstCheckDone;
    private long slowRun;

    private Instant failingSince = Instant.now();
    private volatile LeadershipState.Application status =
            new LeadershipState.Application(false, "not checked yet", failingSince);

    public ApplicationHealth(Eligibility eligibility, HealthCheck check) {
        this.eligibility = eligibility;
        this.work = eligibility.work();
        this.check = check;
        work.apply(new WorkEvent.ChecksEnabled(check.policy()));
        if (!check.policy().checksProgram()) {
            eligibility.reportQuietly(Eligibility.Source.APPLICATION, Optional.of(unhealthy()));
        }
    }

    /** Returns the health. A program has none while it is starting, stopping or stopped. */
    public Optional<LeadershipState.Application> status() {
        var state = work.current().run().state();
        boolean known = !check.policy().checksProgram() || state == WorkState.RUNNING || state == WorkState.FAILED;
        return known ? Optional.of(status) : Optional.empty();
    }

    /** Performs one health check for the given run, and blocks until it has finished. */
    public void check(long run) throws InterruptedException {
        var current = work.current().run();
        var kind = current.awaitsCheck() && check.probes().containsKey(Kind.STARTUP) ? Kind.STARTUP : Kind.LIVENESS;
        var problem = check.run(kind, current);
        if (problem.isEmpty() && current.awaitsReadiness()) {
            kind = Kind.READINESS;
            problem = check.run(kind, current);
        }
        recordResult(run, kind, problem);
    }

    private synchronized void recordResult(long run, Kind kind, Optional<String> problem) {
        var before = work.current();
        boolean notReady = kind == Kind.READINESS && problem.isPresent();
        var after = work.applyAndGet(
                notReady ? new WorkEvent.NotReady(run) : new WorkEvent.Checked(run, problem.isEmpty()));
        if (!before.acceptsCheck(run)) {
            return;
        }
        boolean healthy = after.isHealthy();
        var now = Instant.now();
        if (before.run().awaitsCheck()) {
            failingSince = now.minus(before.run().age());
        } else if (before.failedChecks() == 0) {
            failingSince = now;
        }
        var healthySince = before.isHealthy() ? status.since() : now;
        status = new LeadershipState.Application(
                healthy, problem.orElse("healthy"), healthy ? healthySince : failingSince);
        if (check.policy().checksProgram()) {
            logProgram(kind, before.run(), after.run());
        } else {
            updateEligibility(problem, healthy != before.isHealthy() || !firstCheckDone);
        }
        firstCheckDone = true;
    }

    /** Under {@code incumbent run}, only warnings and errors are logged by default. */
    private void logProgram(Kind kind, WorkRun before, WorkRun run) {
        var result = " (" + check.describe(kind) + "): " + status.detail();
        if (run.state() == WorkState.FAILED && before.state() != WorkState.FAILED) {
            LOG.warn(
                    run.awaitsCheck()
                            ? "the program did not pass its health check within incumbent.application.start-timeout"
                                    + result
                            : "the program has failed its health check" + result);
        } else if (run.state() == WorkState.STARTING
                && slowRun != run.number()
                && run.age().compareTo(SLOW_START) > 0) {
            slowRun = run.number();
            LOG.warn("waiting for the program to pass its first health check" + result);
        } else if (run.state() == WorkState.RUNNING
                && before.state() != WorkState.RUNNING
                && (before.number() == slowRun || before.state() == WorkState.FAILED)) {
            LOG.warn("the program has passed its health check");
        }
    }

    private void updateEligibility(Optional<String> problem, boolean changed) {
        if (changed && status.healthy()) {
            LOG.info("the application at " + check.describe(Kind.LIVENESS)
                    + " is healthy, so it no longer prevents this instance from being elected");
        } else if (changed) {
            LOG.warn("this instance is not eligible for election because "
                    + unhealthy().description());
        }
        eligibility.report(
                Eligibility.Source.APPLICATION,
                status.healthy() ? problem.map(_ -> new Ineligibility.FailedHealthCheck()) : Optional.of(unhealthy()));
    }

    private Ineligibility.Unhealthy unhealthy() {
        return new Ineligibility.Unhealthy(
                "the application at " + check.describe(Kind.LIVENESS) + " has been unhealthy since "
                        + status.since().truncatedTo(ChronoUnit.SECONDS) + ": " + status.detail());
    }
}
