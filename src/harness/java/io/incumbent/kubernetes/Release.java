package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A release of the Helm chart, which is installed and queried with the same commands that a user would run. */
public final class Release {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    static final String CHART = "helm/incumbent";
    private static final String LEADERSHIP_PATH = "/api/v1/namespaces/%s/pods/%s:8080/proxy/leadership";

    private final Namespace namespace;
    private final String name;
    private final List<String> valueArguments;

    /**
     * Describes a release without installing it.
     *
     * @param name the release name, which must contain {@code incumbent} so that the chart uses it unchanged for its
     *     objects
     * @param valueArguments Helm arguments for every command that takes values, such as {@code --set a=b}
     */
    public Release(Namespace namespace, String name, List<String> valueArguments) {
        this.namespace = namespace;
        this.name = name;
        this.valueArguments = List.copyOf(valueArguments);
    }

    public String name() {
        return name;
    }

    /** Returns the name of the Service that routes to the leader. */
    public String service() {
        return name;
    }

    /** Returns a label selector that matches exactly the pods that take part in the election. */
    public String selector() {
        return "app.kubernetes.io/name=incumbent,app.kubernetes.io/component=instance,app.kubernetes.io/instance="
                + name;
    }

    public Release install(String... extraArguments) {
        runWithValues("install", extraArguments);
        return this;
    }

    public void upgrade(String... extraArguments) {
        runWithValues("upgrade", extraArguments);
    }

    public CommandOutput tryRun(String command, String... extraArguments) {
        var arguments = new ArrayList<>(List.of(command, name, CHART));
        arguments.addAll(valueArguments);
        arguments.addAll(List.of(extraArguments));
        return namespace.tryRun("helm", arguments.toArray(String[]::new));
    }

    private void runWithValues(String command, String... extraArguments) {
        tryRun(command, extraArguments).expectSuccess();
    }

    public void uninstall() {
        namespace.helm("uninstall", name, "--wait", "--timeout", "5m");
    }

    public List<Pod> pods() {
        return namespace.pods(selector());
    }

    /** Returns the term of the instance that reports being the leader, whether or not the Service routes to it. */
    public Optional<Long> leaderTerm() {
        return pods().stream()
                .map(pod -> namespace.tryRun(
                        "kubectl", "get", "--raw", LEADERSHIP_PATH.formatted(namespace.name(), pod.name())))
                .filter(CommandOutput::succeeded)
                .map(response -> new JsonObject(response.out()))
                .filter(response -> response.getString("role").equals("leader"))
                .map(response -> response.getLong("term"))
                .findFirst();
    }

    /** Waits until the Service routes to exactly one pod that is not terminating, and returns that pod. */
    public Pod awaitLeader() {
        try {
            return await("the Service has one endpoint")
                    .atMost(TIMEOUT)
                    .until(this::findRoutedPod, Optional::isPresent)
                    .orElseThrow();
        } catch (RuntimeException e) {
            throw new AssertionError(e.getMessage() + "\n" + namespace.diagnostics(selector()), e);
        }
    }

    private Optional<Pod> findRoutedPod() {
        var ready = namespace.readyEndpoints(service());
        return ready.size() != 1
                ? Optional.empty()
                : pods().stream()
                        .filter(pod -> pod.name().equals(ready.getFirst()))
                        .filter(pod -> !pod.terminating())
                        .findFirst();
    }

    /** Waits until exactly {@code count} pods are running and none is terminating. */
    public void awaitPods(int count) {
        await(count + " pods")
                .atMost(TIMEOUT)
                .until(() -> pods().size() == count
                        && pods().stream().allMatch(pod -> pod.phase().equals("Running") && !pod.terminating()));
    }
}
