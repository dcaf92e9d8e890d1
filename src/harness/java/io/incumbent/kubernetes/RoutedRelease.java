package io.incumbent.kubernetes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A Helm release with three instances, together with its stores and a {@link CallerPod}. In a multi-node cluster, the
 * caller runs on a different node than the instances.
 */
public record RoutedRelease(TestStores stores, Namespace namespace, Release release, CallerPod caller)
        implements AutoCloseable {

    /** Where the caller sends its signals. */
    public enum EntryPoint {
        /** The chart's Service, which follows the leader according to the routing mode. */
        SERVICE,
        /** An HAProxy that forwards to the chart's Service. */
        HAPROXY,
        /** An HAProxy that forwards to all instances. */
        HAPROXY_TO_ALL,
        /** An HAProxy with the route to the outage buffer. */
        HAPROXY_BUFFERED
    }

    /**
     * Installs a release whose caller sends to the chart's Service.
     *
     * @param routing the value of {@code incumbent.routing}
     * @param extraArguments additional Helm arguments, which also apply to every upgrade
     */
    public static RoutedRelease install(String routing, String... extraArguments) {
        return install(EntryPoint.SERVICE, routing, extraArguments);
    }

    /** Like {@link #install(String, String...)}, but with the given entry point for the caller. */
    public static RoutedRelease install(EntryPoint entry, String routing, String... extraArguments) {
        var cluster = Cluster.fromEnvironment();
        var images = TestImages.fromEnvironment();
        var nodes = List.of(cluster.run("kubectl", "get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")
                .strip()
                .split(" "));
        // The last node hosts everything that must stay reachable while another node is disconnected.
        var stableNode = nodes.getLast();
        var stores = TestStores.start(cluster, images, stableNode);
        var namespace = Namespace.create(cluster, "routing");
        stores.createSecretsIn(namespace);
        namespace.kubectl("create", "secret", "generic", "operators", "--from-literal=tokens=token-of-an-operator");
        var values = new ArrayList<>(images.helmArguments());
        values.addAll(List.of(
                "--set", "stores.existingSecret=" + TestStores.SECRET,
                "--set", "incumbent.signals.authentication=none",
                "--set", "unreachableTolerationSeconds=5",
                "--set", "incumbent.access.operators-file=/etc/incumbent/operators/tokens",
                "--set-json", "extraVolumes=[{\"name\": \"operators\", \"secret\": {\"secretName\": \"operators\"}}]",
                "--set-json",
                        "extraVolumeMounts=[{\"name\": \"operators\", \"mountPath\": \"/etc/incumbent/operators\"}]"));
        values.addAll(List.of(extraArguments));
        if (nodes.size() > 1) {
            values.addAll(List.of("--set-json", "affinity=" + affinityExcluding(stableNode)));
        }
        var release = new Release(namespace, "incumbent", values).install("--set", "incumbent.routing=" + routing);
        release.awaitPods(3);
        release.awaitLeader();
        var service = switch (entry) {
            case SERVICE -> release.service();
            case HAPROXY, HAPROXY_TO_ALL, HAPROXY_BUFFERED -> {
                HaproxyPod.start(namespace, release, images, stableNode, entry);
                yield HaproxyPod.NAME;
            }
        };
        var responseTimeout =
                Duration.ofSeconds(entry == EntryPoint.HAPROXY_TO_ALL ? 10 : 3); // GitHub waits 10 seconds.
        return new RoutedRelease(
                stores,
                namespace,
                release,
                CallerPod.start(namespace, release, service, images, stableNode, responseTimeout));
    }

    private static String affinityExcluding(String node) {
        return """
                {"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[\
                {"matchExpressions":[{"key":"kubernetes.io/hostname",\
                "operator":"NotIn","values":["%s"]}]}]}}}""".formatted(node);
    }

    @Override
    public void close() {
        namespace.close();
        stores.close();
    }
}
