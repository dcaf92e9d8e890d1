package io.incumbent.check;

import io.incumbent.api.access.AccessConfig;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.eligibility.HealthSettings;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.platform.probe.Probe;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Selects the checks that apply to the configuration. Only {@code incumbent check} instantiates this bean. */
@Singleton
public class Checklist {

    /** Selects the checks of PostgreSQL and Redis. The {@code store} package implements this interface. */
    public interface Stores {
        List<Check> checks();
    }

    private final List<Check> checks = new ArrayList<>();
    private final PortChecks ports;

    Checklist(
            Stores stores,
            TargetChecklist targets,
            PortChecks ports,
            RoutingCheck routing,
            RuntimeDirectoryCheck runtimeDirectory,
            ApplicationConfig application,
            AccessConfig access,
            ElectionConfig election,
            Vertx vertx) {
        this.ports = ports;
        checks.addAll(stores.checks());
        checks.addAll(targets.checks());
        checks.add(HealthSettings.of(application, election.renewInterval(), Optional.empty(), vertx)
                .map(health -> EndpointChecks.application(health.probe(Probe.Kind.LIVENESS)))
                .orElseGet(() -> SingleCheck.skipped("application", "No health URL is configured.")));
        application.socket().map(SocketCheck::new).ifPresent(checks::add);
        checks.addAll(EndpointChecks.access(access));
        checks.add(routing);
        checks.add(runtimeDirectory);
    }

    /**
     * Runs all checks and waits for their results.
     *
     * @param enabledServers the result of {@link PortChecks#enabledServers}
     */
    public List<Result> run(List<String> enabledServers) {
        return CheckRunner.run(Stream.concat(checks.stream(), ports.checks(enabledServers).stream())
                .toList());
    }
}
