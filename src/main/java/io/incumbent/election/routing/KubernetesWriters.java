package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Creates the clients of the Kubernetes API that the configured routing mode needs. */
@Singleton
final class KubernetesWriters {

    private final Mode mode;
    private final KubernetesConfig kubernetes;
    private final int httpPort;
    private final InstanceIdentity identity;
    private final Vertx vertx;

    record Pair(RoutingWriter routing, EventRecorder events) {}

    KubernetesWriters(
            RoutingConfig routing,
            KubernetesConfig kubernetes,
            @ConfigProperty(name = "quarkus.http.port", defaultValue = "8080") int httpPort,
            InstanceIdentity identity,
            Vertx vertx) {
        this.mode = routing.mode();
        this.kubernetes = kubernetes;
        this.httpPort = httpPort;
        this.identity = identity;
        this.vertx = vertx;
    }

    /** Returns empty if traffic is routed by readiness. */
    Optional<Pair> create(Leadership leadership) {
        if (mode == Mode.READINESS) {
            return Optional.empty();
        }
        var settings = new RoutingSettings(mode, kubernetes, httpPort, System::getenv);
        settings.validate();
        var pod = settings.pod();
        var account = new ServiceAccount(kubernetes.credentials());
        var url = settings.apiUrl();
        var api = new ApiServer(vertx, url, pod.namespace(), account, ApiServer.DEFAULT_TIMEOUT);
        return Optional.of(new Pair(
                mode == Mode.LABEL
                        ? new PodLabelWriter(api, leadership, pod, settings.podSelector())
                        : new EndpointSliceWriter(api, leadership, settings.slices()),
                new EventRecorder(
                        new ApiServer(vertx, url, pod.namespace(), account, ApiServer.DEFAULT_TIMEOUT),
                        pod,
                        identity)));
    }
}
