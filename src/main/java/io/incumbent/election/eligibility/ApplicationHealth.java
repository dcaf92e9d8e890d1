package io.incumbent.election.eligibility;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.Eligibility.Source;
import io.incumbent.election.work.WorkEvent;
import io.incumbent.election.work.WorkRun;
import io.incumbent.election.work.WorkTracker;
import io.incumbent.election.work.WorkTracker.WorkStart;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.probe.Probe;
import io.incumbent.platform.probe.Probe.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Performs the health checks, passes their results to the {@link WorkTracker}, and describes them.
 *
 * <p>A <em>program</em> is checked only while it runs on the leader. An <em>application</em> also runs on standbys, so
 * its health affects eligibility. One failed check disqualifies this instance as a successor, but a leader steps down
 * only after several. If all applications fail at the same time, the standbys are therefore disqualified first, and the
 * leader keeps leadership.
 */
public final class ApplicationHealth {

    private static final Log LOG = Log.of(ApplicationHealth.class);

    /** After this time, the log says why a program is still starting, in case its check is misconfigured. */
    private static final Duration SLOW_START = Duration.ofSeconds(10);

    private final Eligibility eligibility;
    private final WorkTracker work;
    private final HealthSettings settings;

    private boolean firstCheckDone;

    // The numbers of the latest runs for which each of two warnings was logged, so that it appears once per run.
    private long slowRun; // Still starting after SLOW_START.
    private long lateRun; // Alive, but not ready after the start timeout.

    private Instant failingSince = Instant.now();
    private volatile LeadershipState.Application status =
            new LeadershipState.Application(false, "not checked yet", failingSince);

    public ApplicationHealth(Eligibility eligibility, HealthSettings settings) {
        this.eligibility = eligibility;
        this.work = eligibility.work();
        this.settings = settings;
        work.apply(new WorkEvent.ChecksEnabled(settings.policy()));
        if (!settings.policy().checksProgram()) {
            eligibility.reportQuietly(Source.APPLICATION, Optional.of(unhealthy()));
        }
    }

    /** Returns the health status, or empty for a program that is starting, stopping or stopped. */
    public Optional<LeadershipState.Application> status() {
        var state = work.current().run().state();
        boolean known = !settings.policy().checksProgram() || state == WorkState.RUNNING || state == WorkState.FAILED;
        return known ? Optional.of(status) : Optional.empty();
    }

    /** Runs the startup or liveness probe and, if it passes but the run is not ready, the readiness probe. Blocks. */
    public void check(long run) throws InterruptedException {
        var current = work.current().run();
        var kind = current.awaitsCheck() && settings.probes().containsKey(Kind.STARTUP) ? Kind.STARTUP : Kind.LIVENESS;
        var result = runProbe(kind, current);
        if (result instanceof Probe.Passed && current.awaitsReadiness()) {
            kind = Kind.READINESS;
            result = runProbe(kind, current);
        }
        recordResult(run, kind, result);
    }

    private Probe.Result runProbe(Kind kind, WorkRun current) throws InterruptedException {
        var probe = settings.probe(kind);
        boolean tooEarly = current.age().compareTo(probe.initialDelay()) < 0;
        if (tooEarly && kind != Kind.LIVENESS) {
            return new Probe.Failed("the initial delay has not elapsed");
        }
        // A liveness probe is skipped during its initial delay, except before the program's first successful check,
        // because requests wait for that check. An early failure is harmless: only the start timeout can fail that run.
        if (tooEarly && !current.awaitsCheck()) {
            return Probe.PASSED;
        }
        try {
            return probe.run();
        } catch (RuntimeException e) {
            return Probe.Failed.toRun(e);
        }
    }

    private synchronized void recordResult(long run, Kind kind, Probe.Result result) {
        var before = work.current();
        boolean passed = result instanceof Probe.Passed;
        boolean notReady = kind == Kind.READINESS && !passed;
        var after = work.applyAndGet(notReady ? new WorkEvent.NotReady(run) : new WorkEvent.Checked(run, passed));
        if (!before.acceptsCheck(run)) {
            return; // The run has ended since the check began.
        }
        boolean healthy = after.isHealthy();
        var now = Instant.now();
        if (before.run().awaitsCheck()) {
            failingSince = now.minus(before.run().age()); // No check has passed since the run started.
        } else if (before.failedChecks() == 0) {
            failingSince = now;
        }
        var healthySince = before.isHealthy() ? status.since() : now;
        var detail = result instanceof Probe.Failed failed ? failed.problem() : "healthy";
        status = new LeadershipState.Application(healthy, detail, healthy ? healthySince : failingSince);
        if (settings.policy().checksProgram()) {
            logProgram(kind, result, before.run(), after.run());
        } else {
            updateEligibility(passed, healthy != before.isHealthy() || !firstCheckDone);
        }
        firstCheckDone = true;
    }

    /** Logs every change as a warning, because {@code incumbent run} hides lower levels by default. */
    private void logProgram(Kind kind, Probe.Result result, WorkRun before, WorkRun after) {
        var details = " (" + settings.probe(kind) + "): " + status.detail();
        if (result instanceof Probe.Failed failed && failed.lastLine().isPresent()) {
            details += "; last line of output: " + failed.lastLine().get();
        }
        boolean startsToFail = after.state() == WorkState.FAILED && before.state() != WorkState.FAILED;
        boolean becomesReady = after.state() == WorkState.RUNNING && before.state() != WorkState.RUNNING;
        boolean startsSlowly =
                after.state() == WorkState.STARTING && after.age().compareTo(SLOW_START) > 0;
        boolean warnedBefore = before.number() == slowRun || before.state() == WorkState.FAILED;
        if (startsToFail && after.awaitsCheck()) {
            LOG.warn("the program did not pass its health check within incumbent.application.start-timeout" + details);
        } else if (startsToFail) {
            LOG.warn("the program has failed its health check" + details);
        } else if (lateRun != after.number() && isAliveButLate(after)) {
            lateRun = after.number();
            slowRun = after.number(); // This warning replaces the one about a slow start.
            LOG.warn("the program is not ready after incumbent.application.start-timeout, but keeps running" + details);
        } else if (slowRun != after.number() && startsSlowly) {
            slowRun = after.number();
            LOG.warn("waiting for the program to pass its first health check" + details);
        } else if (becomesReady && warnedBefore) {
            LOG.warn("the program has passed its health check");
        }
    }

    private boolean isAliveButLate(WorkRun run) {
        return !run.awaitsCheck() && work.start().filter(WorkStart::isLate).isPresent();
    }

    private void updateEligibility(boolean passed, boolean shouldLog) {
        if (shouldLog && status.healthy()) {
            LOG.info("the application at " + settings.probe(Kind.LIVENESS)
                    + " is healthy, so it no longer prevents this instance from being elected");
        } else if (shouldLog) {
            LOG.warn("this instance is not eligible for election because "
                    + unhealthy().description());
        }
        // A failed check disqualifies this instance as a successor even while the application still counts as healthy.
        Ineligibility reason = status.healthy() ? new Ineligibility.FailedHealthCheck() : unhealthy();
        eligibility.report(Source.APPLICATION, passed && status.healthy() ? Optional.empty() : Optional.of(reason));
    }

    private Ineligibility.Unhealthy unhealthy() {
        return new Ineligibility.Unhealthy(
                "the application at " + settings.probe(Kind.LIVENESS) + " has been unhealthy since "
                        + status.since().truncatedTo(ChronoUnit.SECONDS) + ": " + status.detail());
    }
}
