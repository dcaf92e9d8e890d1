package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.WorkKind;
import io.incumbent.election.routing.AdoptionGate;
import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.InstanceStatus;
import io.incumbent.election.status.StatusEvaluator;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Tests in virtual time that no work starts beside a pod without Incumbent, and that later elections need no API. */
@Tag("simulation")
@Extended
class AdoptionGateTest {

    private static final String GATE = "election/routing/AdoptionGate";

    /** The violation of each mutant names the test that must detect it. */
    static final List<CoreMutant> MUTANTS = List.of(
            new CoreMutant(
                    "bids before the first response of the API",
                    GATE,
                    "report(Optional.of(\"checking whether the workload has pods without Incumbent\"));",
                    "",
                    "firstWorkWaitsThroughFaults"),
            new CoreMutant(
                    "takes an unavailable API for an empty workload",
                    GATE,
                    "&& facts.hasHadTerm()",
                    "",
                    "firstWorkWaitsThroughFaults"),
            new CoreMutant(
                    "forgets a listed pod when the API fails",
                    GATE,
                    "!sawPodWithoutIncumbent && facts",
                    "facts",
                    "secondAdoptionWaitsAlthoughTheGroupHasHadATerm"),
            new CoreMutant(
                    "gives up after the first failed request",
                    GATE,
                    "apiGraceEnd.hasPassed(ticker.nanos())",
                    "true",
                    "secondAdoptionWaitsAlthoughTheGroupHasHadATerm"),
            new CoreMutant(
                    "needs the API after every restart",
                    GATE,
                    "&& facts.hasHadTerm()",
                    "&& false",
                    "laterElectionsNeedNoApi"),
            new CoreMutant(
                    "keeps waiting although the group has a leader",
                    GATE,
                    "facts.hasLeader() ?",
                    "false ?",
                    "laterElectionsNeedNoApi"));

    private static final int SEEDS = 5;
    private static final Duration FAILOVER = Setup.TIMING.worstCaseFailover();
    private static final Duration STARTUP = AdoptionGate.API_GRACE.plusSeconds(2);

    @Test
    void firstWorkWaitsThroughFaults() {
        simulate(workload -> {
            var group = workload.group;
            var random = group.random();
            var pods = new SimulatedInstance[] {workload.startPod(), workload.startPod()};
            for (int step = 0; step < 30; step++) {
                workload.apiAvailable = random.nextBoolean();
                int index = random.nextInt(pods.length);
                switch (random.nextInt(4)) {
                    case 0 -> pods[index] = workload.restart(pods[index]);
                    case 1 -> {
                        pods[index].pause();
                        group.runFor(Duration.ofSeconds(random.nextInt(60)));
                        pods[index].resume(random.nextBoolean());
                    }
                    default -> {}
                }
                group.runFor(Duration.ofMillis(random.nextInt(8_000)));
            }
            workload.apiAvailable = true;
            group.runFor(FAILOVER);
            assertThat(group.hosts().executions()).isEmpty();
            assertThat(workload.status().instances())
                    .extracting(InstanceStatus::role)
                    .contains(InstanceStatus.Role.ADOPTING)
                    .doesNotContain(InstanceStatus.Role.STANDBY);
            assertThat(pods[0].state().waitingFor().orElseThrow().detail()).contains("old-pod");

            workload.oldPodRuns = false;
            group.runFor(STARTUP);
            assertThat(group.hosts().current()).isPresent();
        });
    }

    @Test
    void secondAdoptionWaitsAlthoughTheGroupHasHadATerm() {
        simulate(workload -> {
            var group = workload.group;
            var first = workload.startLeader();
            first.crash();
            group.runFor(FAILOVER);

            workload.oldPodRuns = true;
            workload.apiAvailable = false; // The new pod's permissions have not taken effect yet.
            workload.startPod();
            group.runFor(AdoptionGate.API_GRACE.dividedBy(2));
            workload.apiAvailable = true;
            group.runFor(STARTUP);
            workload.apiAvailable = false;
            group.runFor(Duration.ofMinutes(1));

            assertThat(group.hosts().executions()).hasSize(1);
        });
    }

    @Test
    void laterElectionsNeedNoApi() {
        simulate(workload -> {
            var group = workload.group;
            var standby = workload.startPod();
            group.runFor(STARTUP);
            standby.pause(); // It has seen the old pod, and misses the only time at which the API shows it gone.
            var leader = workload.startLeader();
            workload.apiAvailable = false;
            standby.resume(/* inOrder= */ true);
            group.runFor(FAILOVER);

            leader.crash();
            group.runFor(FAILOVER.plusSeconds(1));
            assertThat(group.hosts().current().map(Execution::instance)).contains(standby);

            standby.crash();
            group.runFor(FAILOVER);
            var restarted = workload.restart(standby);
            group.runFor(STARTUP.plus(FAILOVER));
            assertThat(group.hosts().current().map(Execution::instance)).contains(restarted);
        });
    }

    @TestFactory
    Stream<DynamicTest> detectsMutants(@TempDir Path directory) throws IOException {
        return new MutatedCore(MUTANTS, directory).detectionsByTestsOf(AdoptionGateTest.class);
    }

    private static void simulate(Consumer<AdoptedWorkload> script) {
        for (var mode : List.of(Mode.REDIS, Mode.POSTGRESQL)) {
            for (int seed = 0; seed < SEEDS; seed++) {
                var random = new SplittableRandom(seed);
                var _ = SimulatedThreads.onVirtualThread(() -> {
                    try (var group = Simulation.empty(mode, Workload.RESTARTING_PROGRAM, random)) {
                        script.accept(new AdoptedWorkload(group));
                        return true;
                    }
                });
            }
        }
    }

    /** A workload that starts out with one pod without Incumbent. */
    private static final class AdoptedWorkload {

        final Simulation group;
        boolean oldPodRuns = true;
        boolean apiAvailable = true;

        AdoptedWorkload(Simulation group) {
            this.group = group;
        }

        SimulatedInstance startPod() {
            return addGate(group.hosts().startHost(WorkKind.UNKNOWN, 0));
        }

        SimulatedInstance startLeader() {
            oldPodRuns = false;
            var leader = startPod();
            group.runFor(STARTUP);
            assertThat(leader.verifiedRecord()).isPresent();
            return leader;
        }

        SimulatedInstance restart(SimulatedInstance pod) {
            group.restartOnHost(pod);
            return addGate(group.instances().getLast());
        }

        GroupStatus status() {
            return StatusEvaluator.evaluate(group.stores().statusEvidence().collect(Optional.empty()));
        }

        private SimulatedInstance addGate(SimulatedInstance instance) {
            var gate = new AdoptionGate(instance.eligibility(), factsOf(instance), instance::now);
            // The first response can take longer than an election.
            instance.schedule(Duration.ofMillis(group.random().nextInt(900)), () -> poll(instance, gate));
            return instance;
        }

        private static void poll(SimulatedInstance instance, AdoptionGate gate) {
            try {
                if (!gate.tryOpen()) {
                    instance.schedule(AdoptionGate.POLL_INTERVAL, () -> poll(instance, gate));
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        private AdoptionGate.Facts factsOf(SimulatedInstance instance) {
            return new AdoptionGate.Facts() {
                @Override
                public List<String> podsWithoutIncumbent() throws ApiException {
                    if (!apiAvailable) {
                        throw new ApiException(KubernetesFailure.UNREACHABLE, "no response");
                    }
                    return oldPodRuns ? List.of("old-pod") : List.of();
                }

                @Override
                public boolean hasLeader() {
                    return instance.state().leader().isPresent();
                }

                @Override
                public boolean hasHadTerm() {
                    return group.stores().leadershipStore().latestTerm().number() > 0;
                }
            };
        }
    }
}
