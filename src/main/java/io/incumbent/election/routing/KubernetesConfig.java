package io.incumbent.election.routing;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Describes this instance's pod, for the features that use the Kubernetes API. The Helm chart sets these. */
@ConfigMapping(prefix = "incumbent.kubernetes")
public interface KubernetesConfig {

    /** The namespace of this instance's pod. */
    Optional<String> namespace();

    /** The name of this instance's pod. */
    Optional<String> podName();

    /** The UID of this instance's pod. */
    Optional<String> podUid();

    /**
     * The comma-separated IP addresses of this instance's pod, for {@code endpointslice} routing. Incumbent uses the
     * first IPv4 address and the first IPv6 address.
     */
    Optional<List<String>> podIps();

    /** The name of the node that runs this instance's pod, for {@code endpointslice} routing. */
    Optional<String> nodeName();

    /**
     * The name of the Service that sends API requests and webhooks to the leader. It is required for
     * {@code endpointslice} routing, and only checked with {@code label} routing. In both modes, add
     * {@code incumbent.io/service=leader} to its selector. Do not remove the selector of an existing Service, because
     * Kubernetes then keeps its old endpoints.
     */
    Optional<String> service();

    /**
     * The name of a second Service, which sends your application's traffic to the leader's pod. It needs the same
     * selector as {@code incumbent.kubernetes.service}. With {@code endpointslice} routing, the leader writes its
     * EndpointSlices. With {@code label} routing, the Service is only checked.
     */
    Optional<String> applicationService();

    /**
     * For {@code endpointslice} routing, the pod port for each port of the application's Service, as in
     * {@code http=8081,dns=53/UDP}. Each name and protocol must match a port of the Service. The default protocol is
     * TCP. If the Service's only port has no name, specify just the number.
     */
    Optional<List<String>> applicationPorts();

    /**
     * For {@code label} routing, the label selector that matches all pods that can become the leader. An example is
     * {@code app.kubernetes.io/instance=shop}.
     */
    Optional<String> podSelector();

    /**
     * The label selector of the Deployment or StatefulSet that owns this instance's pod. If it is set, the group's
     * first election waits until that workload has no running pod without the label {@code incumbent.io/routing}, so
     * that adding Incumbent does not start a second copy. It needs permission to list pods.
     */
    Optional<String> workloadSelector();

    /**
     * The pod port that receives traffic from the Service, for {@code endpointslice} routing. If unset,
     * {@code quarkus.http.port} is used.
     */
    OptionalInt port();

    /** The HTTP or HTTPS URL of the Kubernetes API server. Defaults to the in-cluster address. */
    Optional<URI> apiUrl();

    /** The directory that contains the service account's {@code token} and {@code ca.crt} files. */
    @WithDefault("/var/run/secrets/kubernetes.io/serviceaccount")
    Path credentials();
}
