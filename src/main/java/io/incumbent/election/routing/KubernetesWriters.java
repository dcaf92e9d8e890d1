package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Creates the clients of the Kubernetes API that the configured routing mode and the adoption check need. */
@Singleton
final class KubernetesWriters {

    private final RoutingSettings settings;
    private final boolean hasProxy;
    private final Map<Integer, String> purposeByPort = new HashMap<>();
    private final InstanceIdentity identity;
    private final Vertx vertx;

    /** Each client has its own connection to the API server, so that none of them can delay another. */
    record Clients(List<RoutingWriter> writers, EventRecorder events, List<ServiceInspector> inspectors) {}

    KubernetesWriters(
            RoutingConfig routing,
            KubernetesConfig kubernetes,
            @ConfigProperty(name = "quarkus.http.port", defaultValue = "8080") int httpPort,
            @ConfigProperty(name = "quarkus.http.host-enabled", defaultValue = "true") boolean httpEnabled,
            @ConfigProperty(name = "quarkus.management.port", defaultValue = "9000") int managementPort,
            @ConfigProperty(name = "quarkus.management.host-enabled", defaultValue = "true") boolean managementEnabled,
            @ConfigProperty(name = "incumbent.proxy.port") OptionalInt proxyPort,
            InstanceIdentity identity,
            Vertx vertx) {
        this.settings = new RoutingSettings(routing.mode(), kubernetes, httpPort, System::getenv);
        this.hasProxy = proxyPort.isPresent();
        this.identity = identity;
        this.vertx = vertx;
        if (httpEnabled) {
            purposeByPort.put(httpPort, "API");
        }
        if (managementEnabled) {
            purposeByPort.put(managementPort, "management");
        }
    }

    /** Returns empty if traffic is routed by readiness. */
    Optional<Clients> create(Leadership leadership) {
        if (settings.mode() == Mode.READINESS) {
            return Optional.empty();
        }
        settings.validate();
        var pod = settings.pod();
        var services = settings.services();
        var writers = new ArrayList<RoutingWriter>();
        if (settings.mode() == Mode.LABEL) {
            writers.add(new PodLabelWriter(newClient(), leadership, pod, settings.podSelector()));
        } else {
            for (var service : services) {
                // A stopping proxy holds requests for the next leader, so its pod stays in the application's Service.
                boolean keepOnShutdown = hasProxy && service.forApplication();
                writers.add(new EndpointSliceWriter(newClient(), leadership, settings.slices(service), keepOnShutdown));
            }
        }
        var inspectors = services.stream()
                .map(service -> new ServiceInspector(newClient(), settings.mode(), pod, service, purposeByPort))
                .toList();
        return Optional.of(
                new Clients(List.copyOf(writers), new EventRecorder(newClient(), pod, identity), inspectors));
    }

    /** Returns empty if no adoption check is configured. */
    Optional<WorkloadPods> workloadPods() {
        return settings.config()
                .workloadSelector()
                .map(selector -> new WorkloadPods(newClient(), settings.pod(), selector));
    }

    private ApiServer newClient() {
        var account = new ServiceAccount(settings.config().credentials());
        return new ApiServer(vertx, settings.apiUrl(), settings.pod().namespace(), account, ApiServer.DEFAULT_TIMEOUT);
    }
}
