package io.incumbent.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Runs commands against the cluster in {@code KUBECONFIG}, using kubectl and helm from the PATH.
 *
 * <p>If {@code KUBE_TOOL} is set, it names a wrapper program with four subcommands: {@code exec} runs a command against
 * the cluster, {@code node N} runs a command on node N, {@code cut N} disconnects that node, and {@code mend N}
 * reconnects it. CI also uses {@code build}, {@code up}, {@code load}, {@code down}, and {@code env}, which prints a
 * shell command that adds Helm to the PATH.
 */
public final class Cluster {

    /** How often a test repeats its scenario. */
    static final int ROUNDS = Integer.getInteger("incumbent.kube.rounds", 1);

    private final Optional<String> tool;

    private Cluster(Optional<String> tool) {
        this.tool = tool;
    }

    public static Cluster fromEnvironment() {
        return new Cluster(Optional.ofNullable(System.getenv("KUBE_TOOL")).filter(value -> !value.isBlank()));
    }

    /**
     * Returns a condition that polls every two seconds. Each poll starts processes and queries the API server, so on
     * two cores more frequent polling would starve the system under test.
     */
    public static ConditionFactory await(String alias) {
        return Awaitility.await(alias).pollInterval(Duration.ofSeconds(2)).pollDelay(Duration.ZERO);
    }

    /** Returns whether tests can signal processes on a node and disconnect nodes. */
    public boolean hasNodeAccess() {
        return tool.isPresent();
    }

    /**
     * Runs a command and returns its standard output.
     *
     * @throws AssertionError if the command fails
     */
    public String run(String... command) {
        return tryRun(command).expectSuccess();
    }

    public CommandOutput tryRun(String... command) {
        return CommandOutput.of(wrapWithTool(List.of(command)), "");
    }

    /** Like {@link #tryRun}, but writes {@code input} to the command's standard input. */
    public CommandOutput tryRunWithInput(String input, String... command) {
        return CommandOutput.of(wrapWithTool(List.of(command)), input);
    }

    /** Starts a command that runs until it is destroyed, and redirects its output to the given file. */
    public Process startInBackground(Path output, String... command) {
        try {
            return new ProcessBuilder(wrapWithTool(List.of(command)))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Sends the named OS signal to the first process in the pod's container.
     *
     * @return whether a process was found
     */
    public boolean signal(Pod pod, String name) {
        return signal(pod, "HOSTNAME", name);
    }

    /** Like {@link #signal(Pod, String)}, for the pod's process that has the given environment variable. */
    boolean signal(Pod pod, String variable, String name) {
        return !runForProcess(pod, variable, "kill -" + name + " $pid && echo sent")
                .isEmpty();
    }

    /**
     * Kills the pod's container that has the given environment variable.
     *
     * @return when the process was gone, by the node's clock. Until then, some of its sockets can still be open.
     */
    Instant kill(Pod pod, String variable) {
        var millis = runForProcess(
                pod, variable, "kill -KILL $pid && while test -e /proc/$pid; do sleep 0.002; done && date +%s%3N");
        if (millis.isEmpty()) {
            throw new IllegalStateException("pod " + pod.name() + " has no process with the variable " + variable);
        }
        return Instant.ofEpochMilli(Long.parseLong(millis));
    }

    /** Runs a script on the node, with {@code $pid} set to the pod's first process that has the given variable. */
    private String runForProcess(Pod pod, String variable, String script) {
        var command = "cd /proc; for pid in [0-9]*; do if grep -qzx HOSTNAME=" + pod.name()
                + " $pid/environ 2>/dev/null && grep -qz ^" + variable + "= $pid/environ; then " + script
                + "; exit; fi; done";
        return runOnNode(pod.node(), "sh", "-c", command).strip();
    }

    /** Drops the pod's packets to the Kubernetes API, so that the API appears to hang. The kubelet is not affected. */
    public void blockApi(Pod pod) {
        changeApiRule(pod, "-I");
    }

    public void unblockApi(Pod pod) {
        changeApiRule(pod, "-D");
    }

    private void changeApiRule(Pod pod, String operation) {
        var port = run(
                "kubectl", "-n", "default", "get", "endpointslices", "kubernetes", "-o", "jsonpath={.ports[0].port}");
        var rule = List.of("FORWARD", "-s", pod.ip(), "-p", "tcp", "--dport", port.strip(), "-j", "DROP");
        var command = new ArrayList<>(List.of("iptables", "-w", operation));
        command.addAll(rule);
        runOnNode(pod.node(), command.toArray(String[]::new));
    }

    /** Cordons the node and evicts its matching pods, in all namespaces. */
    void drain(String node, String podSelector) {
        run(
                "kubectl",
                "drain",
                node,
                "--pod-selector=" + podSelector,
                "--delete-emptydir-data",
                "--ignore-daemonsets",
                "--timeout=3m");
    }

    public void disconnect(String node) {
        CommandOutput.of(List.of(requireTool(), "cut", nodeNumber(node)), "").expectSuccess();
    }

    public void reconnect(String node) {
        CommandOutput.of(List.of(requireTool(), "mend", nodeNumber(node)), "").expectSuccess();
    }

    private String runOnNode(String node, String... command) {
        var commandLine = new ArrayList<>(List.of(requireTool(), "node", nodeNumber(node)));
        commandLine.addAll(List.of(command));
        return CommandOutput.of(commandLine, "").expectSuccess();
    }

    private String requireTool() {
        return tool.orElseThrow(() -> new IllegalStateException("node access requires KUBE_TOOL"));
    }

    private static String nodeNumber(String node) {
        return node.substring(node.lastIndexOf('-') + 1);
    }

    private List<String> wrapWithTool(List<String> command) {
        var commandLine = new ArrayList<String>();
        tool.ifPresent(path -> commandLine.addAll(List.of(path, "exec")));
        commandLine.addAll(command);
        return commandLine;
    }
}
