package io.incumbent.election.eligibility;

import io.incumbent.election.ProgramProbe;
import io.incumbent.election.work.HealthPolicy;
import io.incumbent.election.work.WorkRun;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The health check of the work.
 *
 * @param probes blocking checks that return the problem, if any. Their {@code toString()} says what they check. An
 *     application that also runs on standbys has only a liveness check.
 */
public record HealthCheck(
        Map<ProgramProbe.Kind, Callable<Optional<String>>> probes,
        Map<ProgramProbe.Kind, Duration> initialDelays,
        HealthPolicy policy) {

    /** Runs a probe and returns the problem, if any. A probe that is not configured passes. */
    Optional<String> run(ProgramProbe.Kind kind, WorkRun work) throws InterruptedException {
        boolean delayed = work.age().compareTo(initialDelays.getOrDefault(kind, Duration.ZERO)) < 0;
        if (delayed && kind != ProgramProbe.Kind.LIVENESS) {
            return Optional.of("the initial delay has not elapsed");
        }
        // Until the first success, which requests wait for, only the start timeout can fail the program.
        if (delayed && !work.awaitsCheck()) {
            return Optional.empty();
        }
        try {
            return probes.getOrDefault(kind, Optional::empty).call();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            return Optional.of("the check could not run (" + LogText.excerpt(String.valueOf(e.getMessage())) + ")");
        }
    }

    String describe(ProgramProbe.Kind kind) {
        return String.valueOf(probes.get(kind));
    }
}
