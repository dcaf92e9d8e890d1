package io.incumbent.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.Extended;
import java.util.HashSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that a job starts at most once per window, that no tick is lost in silence, and that a Kubernetes Job
 * completes only if its run has succeeded.
 */
@Tag("simulation")
@Extended
class JobSimulationTest {

    private static final int SEEDS = 1_500;
    private static final int KUBERNETES_SEEDS = 500;

    @Test
    void invariantsHoldForAllSeeds() {
        var endings = new HashSet<String>();
        for (int seed = 0; seed < SEEDS; seed++) {
            endings.addAll(new JobSimulation(seed, JobBug.NONE).run());
        }

        assertThat(endings)
                .as("the endings that the search reached")
                .contains("Exited", "TimedOut", "LostLeadership", "NotStarted", "NoLeader", "Unconfirmed")
                .contains("DUPLICATE", "INTERRUPTED", "OUTCOME_UNKNOWN", "STILL_RUNNING", "started two ticks late")
                .contains("recorded after a ride-through");
    }

    @ParameterizedTest
    @EnumSource(value = JobBug.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void detectsBug(JobBug bug) {
        assertThatThrownBy(() -> IntStream.range(0, SEEDS).forEach(seed -> new JobSimulation(seed, bug).run()))
                .hasMessageContaining(bug.violation);
    }

    @Test
    void kubernetesInvariantsHoldForAllSeeds() {
        var endings = new HashSet<String>();
        for (int seed = 0; seed < KUBERNETES_SEEDS; seed++) {
            endings.addAll(
                    JobSimulation.onKubernetes(seed, SimulatedCronJobs.Bug.NONE).run());
        }

        assertThat(endings)
                .as("the endings that the search reached")
                .contains("shared FINISHED", "shared FAILED", "shared INTERRUPTED", "shared UNKNOWN")
                .contains("Exited", "NotStarted", "NoLeader", "Unconfirmed", "STILL_RUNNING", "OutOfRange");
    }

    @ParameterizedTest
    @EnumSource(value = SimulatedCronJobs.Bug.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void detectsKubernetesBug(SimulatedCronJobs.Bug bug) {
        assertThatThrownBy(() -> IntStream.range(0, KUBERNETES_SEEDS)
                        .forEach(seed -> JobSimulation.onKubernetes(seed, bug).run()))
                .hasMessageContaining(bug.violation);
    }
}
