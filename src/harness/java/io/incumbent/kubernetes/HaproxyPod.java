package io.incumbent.kubernetes;

import io.incumbent.kubernetes.RoutedRelease.EntryPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Runs HAProxy in the cluster, in front of the Helm release's Service. It uses the configuration from compose.yaml,
 * with the Kubernetes {@code server} directive from docs/webhooks/load-balancers.md.
 */
final class HaproxyPod {

    /** The name of both the pod and its Service. */
    static final String NAME = "haproxy";

    private static final Path COMPOSE_CONFIG = Path.of("src/main/docker/haproxy.cfg");
    private static final Path DOCUMENTATION_PAGE = Path.of("docs/webhooks/load-balancers.md");
    private static final Pattern SERVER_LINES = Pattern.compile("( *server instance-\\d+ .*\n)+");
    private static final Pattern KUBERNETES_SERVERS = Pattern.compile("```haproxy\n([^`]*\\.svc\\.[^`]*)```");

    /**
     * Without a CPU request, HAProxy can stall for seconds beside a busy pod. It has no readiness probe, because its
     * Service would refuse all connections while the only pod fails that probe.
     */
    private static final String MANIFEST = """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: haproxy}
            data:
              haproxy.cfg: |
            %s
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: haproxy}
            spec: {selector: {app: haproxy}, ports: [{port: 80, targetPort: 8080}]}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: haproxy, labels: {app: haproxy}}
            spec:
              automountServiceAccountToken: false
              enableServiceLinks: false
              terminationGracePeriodSeconds: 1
              nodeSelector: %s
              containers:
              - name: haproxy
                image: %s
                imagePullPolicy: IfNotPresent
                resources: {requests: {cpu: 100m}}
                startupProbe: {httpGet: {path: /healthy, port: 8404}, periodSeconds: 1, failureThreshold: 120}
                volumeMounts: [{name: configuration, mountPath: /usr/local/etc/haproxy}]
                securityContext:
                  runAsNonRoot: true
                  runAsUser: 1001
                  allowPrivilegeEscalation: false
                  readOnlyRootFilesystem: true
                  capabilities: {drop: [ALL]}
                  seccompProfile: {type: RuntimeDefault}
              volumes: [{name: configuration, configMap: {name: haproxy}}]
            """;

    private HaproxyPod() {}

    /** Starts HAProxy and waits until it is ready. */
    static void start(Namespace namespace, Release release, TestImages images, String node, EntryPoint entry) {
        namespace.apply(MANIFEST.formatted(
                configuration(namespace, release, entry).indent(4),
                node.isEmpty() ? "{}" : "{kubernetes.io/hostname: " + node + "}",
                images.haproxy()));
        namespace.kubectl("wait", "--for=condition=Ready", "pod", NAME, "--timeout=2m");
    }

    private static String configuration(Namespace namespace, Release release, EntryPoint entry) {
        try {
            var document = Files.readString(DOCUMENTATION_PAGE)
                    .replace("RELEASE", release.service())
                    .replace("NAMESPACE", namespace.name());
            var configuration = withKubernetesServers(Files.readString(COMPOSE_CONFIG), document);
            return switch (entry) {
                case SERVICE, HAPROXY -> configuration;
                case HAPROXY_TO_ALL -> withBackend(configuration, "signals", document);
                case HAPROXY_BUFFERED -> withBackend(configuration, "buffered", document);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String withBackend(String configuration, String name, String document) {
        var section = document.substring(document.indexOf("\nbackend " + name + "\n"));
        return configuration.replace("default_backend leader", "default_backend " + name)
                + withKubernetesServers(section.substring(0, section.indexOf("```")), section);
    }

    /** Replaces the servers with the first code block of the text that refers to a Service. */
    private static String withKubernetesServers(String configuration, String text) {
        var servers = KUBERNETES_SERVERS.matcher(text).results().findFirst().orElseThrow();
        return SERVER_LINES.matcher(configuration).replaceFirst(servers.group(1));
    }
}
