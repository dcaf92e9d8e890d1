package io.incumbent.check;

import io.incumbent.api.access.AccessConfig;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.eligibility.HealthSettings;
import io.incumbent.election.routing.KubernetesConfig;
import io.incumbent.election.routing.RoutingConfig;
import io.incumbent.election.routing.RoutingSettings;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.InstanceConfig;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.probe.Probe;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;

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
            RoutingConfig routing,
            KubernetesConfig kubernetes,
            @ConfigProperty(name = "quarkus.http.port", defaultValue = "8080") int httpPort,
            InstanceConfig instance,
            ApplicationConfig application,
            AccessConfig access,
            ElectionConfig election,
            InstanceIdentity identity,
            Vertx vertx) {
        this.ports = ports;
        if (!identity.hasGroup()) {
            // This is not a warning, because a file that several systemd units share must not name a group.
            checks.add(SingleCheck.skipped(
                    "config.group",
                    "No group is named, so an instance starts only if its unit or command line names one."
                            + " Specify --group to check that group."));
        }
        checks.addAll(stores.checks());
        checks.addAll(targets.checks());
        checks.add(HealthSettings.of(application, election.renewInterval(), /* program= */ Optional.empty(), vertx)
                .map(health -> EndpointChecks.application(health.probe(Probe.Kind.LIVENESS)))
                .orElseGet(() -> SingleCheck.skipped("application", "No health URL is configured.")));
        application.socket().map(LocalChecks::socket).ifPresent(checks::add);
        checks.addAll(EndpointChecks.access(access));
        checks.add(LocalChecks.routing(new RoutingSettings(routing.mode(), kubernetes, httpPort, System::getenv)));
        checks.add(LocalChecks.runtimeDirectory(instance));
    }

    /** Runs all checks, given the result of {@link PortChecks#enabledServers}, and waits for them. */
    public List<Result> run(List<String> enabledServers) {
        return CheckRunner.run(Stream.concat(checks.stream(), ports.checks(enabledServers).stream())
                .toList());
    }
}
