package io.incumbent.election.simulation;

import io.incumbent.election.eligibility.HealthSettings;
import io.incumbent.election.work.HealthPolicy;
import io.incumbent.platform.probe.Probe;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Optional;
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

    Optional<HealthSettings> check() {
        if (!simulation.applicationFaults().isEnabled() || simulation.workload() == Workload.UNCHECKED_PROGRAM) {
            return Optional.empty();
        }
        Optional<Duration> startTimeout =
                simulation.workload().isProgram() ? Optional.of(START_TIMEOUT) : Optional.empty();
        var probes = new EnumMap<Probe.Kind, Probe>(Probe.Kind.class);
        probes.put(Probe.Kind.LIVENESS, this::probe);
        // Programs on the first host have all three probes, so failures and pauses also fall between two probes.
        if (startTimeout.isPresent()
                && hosts.names().indexOf(instance.identity().name()) == 0) {
            probes.put(Probe.Kind.STARTUP, this::probe);
            probes.put(Probe.Kind.READINESS, () -> ++readinessChecks % 2 == 0 ? probe() : new Probe.Failed("loading"));
        }
        return Optional.of(new HealthSettings(
                probes,
                new HealthPolicy(
                        instance.timing().renewInterval(),
                        3,
                        startTimeout.isPresent(),
                        startTimeout.orElse(Duration.ZERO))));
    }

    void setHealthy(boolean isHealthy) {
        healthy = isHealthy;
    }

    private Probe.Result probe() throws InterruptedException {
        if (shows(Defect.HANG)) {
            var _ = instance.threads()
                    .await(new CompletableFuture<>(), instance.timing().renewInterval());
            return new Probe.Failed("no response");
        }
        boolean ready = !shows(Defect.SLOW_START)
                && !hosts.isNeverReady(instance.identity().name());
        return healthy && ready ? Probe.PASSED : new Probe.Failed("503");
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
