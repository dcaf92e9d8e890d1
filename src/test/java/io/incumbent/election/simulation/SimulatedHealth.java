package io.incumbent.election.simulation;

import io.incumbent.election.ProgramProbe;
import io.incumbent.election.eligibility.HealthCheck;
import io.incumbent.election.work.HealthPolicy;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The health check of one instance. It also plays the application if that is all that the instance knows about it. */
final class SimulatedHealth {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(45);
    private static final Duration RESTART_TIME = Duration.ofSeconds(15);

    private final Simulation simulation;
    private final SimulatedInstance instance;
    private final SimulatedHosts hosts;
    private boolean healthy = true;
    private int readinessChecks;

    SimulatedHealth(Simulation simulation, SimulatedInstance instance) {
        this.simulation = simulation;
        this.instance = instance;
        this.hosts = simulation.hosts();
    }

    Optional<HealthCheck> check() {
        if (!simulation.applicationFaults().isEnabled() || simulation.workload() == Workload.UNCHECKED_PROGRAM) {
            return Optional.empty();
        }
        Optional<Duration> startTimeout =
                simulation.workload().isProgram() ? Optional.of(START_TIMEOUT) : Optional.empty();
        var probes = new EnumMap<ProgramProbe.Kind, Callable<Optional<String>>>(ProgramProbe.Kind.class);
        probes.put(ProgramProbe.Kind.LIVENESS, this::probe);
        // Programs on the first host have all three probes, so failures and pauses also fall between two probes.
        if (startTimeout.isPresent()
                && hosts.names().indexOf(instance.identity().name()) == 0) {
            probes.put(ProgramProbe.Kind.STARTUP, this::probe);
            probes.put(
                    ProgramProbe.Kind.READINESS, () -> ++readinessChecks % 2 == 0 ? probe() : Optional.of("loading"));
        }
        return Optional.of(new HealthCheck(
                probes, Map.of(), new HealthPolicy(instance.timing().renewInterval(), 3, startTimeout)));
    }

    void setHealthy(boolean isHealthy) {
        healthy = isHealthy;
    }

    private Optional<String> probe() throws InterruptedException {
        if (shows(Defect.HANG)) {
            var _ = instance.threads()
                    .await(new CompletableFuture<>(), instance.timing().renewInterval());
            return Optional.of("no response");
        }
        boolean ready = !shows(Defect.SLOW_START)
                && !hosts.isNeverReady(instance.identity().name());
        return healthy && ready ? Optional.empty() : Optional.of("503");
    }

    private boolean shows(Defect defect) {
        return execution().filter(it -> hosts.shows(defect, it)).isPresent();
    }

    private Optional<Execution> execution() {
        return hosts.current().filter(it -> it.instance() == instance);
    }

    /** An application without a session works whenever it is up and its instance is the leader. */
    void followLeadership() {
        if (simulation.workload() != Workload.HEALTH_CHECK) {
            return;
        }
        var leadership = instance.verifiedRecord();
        if (leadership.isEmpty()) {
            execution().ifPresent(Execution::end);
        } else if (healthy && execution().isEmpty()) {
            var _ = hosts.start(instance, leadership.get().term().number(), () -> {
                healthy = false;
                instance.schedule(RESTART_TIME, () -> healthy = true);
            });
        }
    }
}
