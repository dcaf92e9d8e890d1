package io.incumbent.election.loop;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.ApplicationHealth;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.HealthSettings;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.work.HealthPolicy;
import io.incumbent.election.work.WorkTracker;
import io.incumbent.platform.probe.Probe;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthCheckTaskTest {

    private static final Duration INTERVAL = ofSeconds(10);
    private static final Probe.Result FAILED = new Probe.Failed("exit code 1");

    private long now;
    private final Eligibility eligibility = new Eligibility(() -> now, _ -> {}, true);
    private final WorkTracker work = eligibility.work();

    private Duration duration = Duration.ZERO;
    private Probe.Result result = FAILED;

    @ParameterizedTest
    @CsvSource({"0, 50", "5, 45", "1000, 4000", "3000, 7000", "8000, 8000", "30000, 10000"})
    void slowerProbeOfAStartingProgramPausesLonger(long millis, long pauseMillis) {
        var task = checkProgram();

        assertThat(pauseAfter(task, ofMillis(millis), FAILED)).hasMillis(pauseMillis);
    }

    @ParameterizedTest
    @CsvSource({"5, 9995", "5000, 5000", "8000, 8000", "30000, 10000"})
    void probeOfARunningProgramKeepsItsIntervalUnlessItIsSlow(long millis, long pauseMillis) {
        var task = checkProgram();

        assertThat(pauseAfter(task, ofMillis(millis), Probe.PASSED)).hasMillis(pauseMillis);
    }

    @Test
    void hangIsConfirmedWithoutPausesAndThenCheckedWithThem() {
        var task = check(Optional.empty());
        assertThat(pauseAfter(task, INTERVAL, FAILED)).isEqualTo(INTERVAL);
        assertThat(pauseAfter(task, INTERVAL, Probe.PASSED)).isEqualTo(INTERVAL);

        assertThat(pauseAfter(task, INTERVAL, FAILED)).isZero();
        assertThat(pauseAfter(task, INTERVAL, FAILED)).isZero();
        assertThat(pauseAfter(task, INTERVAL, FAILED)).isEqualTo(INTERVAL);
        assertThat(work.hasFailed()).isTrue();
    }

    @Test
    void slowCheckOfThePreviousRunDoesNotDelayARestartedProgram() {
        var task = checkProgram();
        pauseAfter(task, INTERVAL, FAILED);

        work.reportState(WorkState.STOPPED, Term.NONE);
        work.reportState(WorkState.RUNNING, new Term(1));

        assertThat(task.dueAt().hasPassed(now)).isTrue();
    }

    private HealthCheckTask checkProgram() {
        var task = check(Optional.of(Duration.ofMinutes(5)));
        work.reportState(WorkState.RUNNING, new Term(1));
        return task;
    }

    private HealthCheckTask check(Optional<Duration> startTimeout) {
        Probe probe = () -> {
            now += duration.toNanos();
            return result;
        };
        var policy = new HealthPolicy(INTERVAL, 3, startTimeout.isPresent(), startTimeout.orElse(Duration.ZERO));
        var health = new ApplicationHealth(eligibility, new HealthSettings(Map.of(Probe.Kind.LIVENESS, probe), policy));
        return new HealthCheckTask(health, work, () -> now, Runnable::run, _ -> {});
    }

    /** Runs a check, and returns the time from its end until the next one is due. */
    private Duration pauseAfter(HealthCheckTask task, Duration checkDuration, Probe.Result checkResult) {
        duration = checkDuration;
        result = checkResult;
        task.run(new Role.Stopped(new Bid("a", 0)), now);
        return task.dueAt().remaining(now);
    }
}
