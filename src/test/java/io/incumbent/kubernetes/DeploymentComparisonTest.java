package io.incumbent.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.kubernetes.ComparedRelease.Protocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Applies the same events to a plain Deployment and to the guide's setup, at the default timings, and prints the table
 * in docs/reference/benchmarks.md. All four releases meet each event at the same time. It needs three nodes.
 */
@NeedsCluster
@EnabledIfEnvironmentVariable(named = "KUBE_TOOL", matches = ".+")
@Isolated("It drains and partitions nodes")
class DeploymentComparisonTest {

    private static final Cluster CLUSTER = Cluster.fromEnvironment();
    private static final String FIRST_NODE = "node-2";
    private static final String SECOND_NODE = "node-3";
    private static final int KILLED = 137;

    private static final Predicate<ComparedRelease> WRAPPED = release -> release.wrapped;
    private static final Predicate<ComparedRelease> PROXIED = WRAPPED.and(release -> release.protocol == Protocol.HTTP);

    private final List<ComparedRelease> releases = new ArrayList<>();
    private final Map<String, Map<ComparedRelease, Traffic>> table = new LinkedHashMap<>();
    private final SoftAssertions softly = new SoftAssertions();

    private interface Step {
        void run(ComparedRelease release) throws IOException;
    }

    @Test
    void wrappedApplicationRecoversFromEveryEventWithoutOverlap(@TempDir Path directory) throws Exception {
        try (var stores = TestStores.start(CLUSTER, TestImages.fromEnvironment(), ComparedRelease.SAFE_NODE)) {
            for (var protocol : Protocol.values()) {
                releases.add(new ComparedRelease(protocol, false, CLUSTER, directory));
                releases.add(new ComparedRelease(protocol, true, CLUSTER, directory));
            }
            forAll(release -> release.install(stores));
            rollOut();
            rollOutBadRelease();
            signal("Freeze", "STOP");
            drain();
            signal("Crash", "KILL");
            signal("Second start", "KILL");
            loseIdleNode();
            loseActiveNode();
        } finally {
            printTable();
        }
        for (var release : releases.stream().filter(WRAPPED).toList()) {
            softly.assertThat(release.terms())
                    .as("the terms of %s", release)
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
        expectNoFailure("Rollout", PROXIED);
        expectNoFailure("Drain", PROXIED);
        expectNoFailure("Loss of the other node", WRAPPED);
        softly.assertAll();
    }

    private void rollOut() throws InterruptedException {
        begin();
        end("Rollout", release -> {
            release.upgrade("service", "--set=podAnnotations.rollout=next").expectSuccess();
            release.awaitNextRun();
            release.awaitSettled();
        });
    }

    /** Helm waits for a plain pod until its timeout, during which the old pod keeps serving. */
    private void rollOutBadRelease() throws InterruptedException {
        begin();
        end("Bad release", release -> {
            var upgrade = release.upgrade("broken", release.wrapped ? "--timeout=5m" : "--timeout=1m");
            assertThat(upgrade.err()).contains("rolled back");
            release.awaitSettled();
            if (release.wrapped) {
                release.helmTest().expectSuccess();
            }
        });
    }

    /** After a crash, the program cannot start again in the same container. */
    private void signal(String event, String signal) throws InterruptedException {
        begin();
        end(event, release -> {
            int exitCode = release.signalProgram(signal);
            if (signal.equals("KILL")) {
                assertThat(exitCode).isEqualTo(KILLED);
            }
            release.awaitNextRun();
            release.awaitSettled();
        });
    }

    private void drain() throws InterruptedException {
        begin(FIRST_NODE);
        try {
            CLUSTER.drain(FIRST_NODE, Orders.SELECTOR);
        } finally {
            CLUSTER.run("kubectl", "uncordon", FIRST_NODE);
        }
        end("Drain", release -> {
            release.awaitNextRun();
            release.awaitSettled();
        });
    }

    /** The standby has just been the leader, so the client's keep-alive connections have been on its node. */
    private void loseIdleNode() throws InterruptedException {
        begin(FIRST_NODE, SECOND_NODE);
        withoutNode(FIRST_NODE, "Loss of the other node", _ -> awaitReadiness(FIRST_NODE, "Unknown"));
    }

    private void loseActiveNode() throws InterruptedException {
        begin();
        withoutNode(SECOND_NODE, "Loss of the program's node", release -> {
            release.awaitReadyPodOn(FIRST_NODE);
            release.awaitNextRun();
        });
    }

    private void withoutNode(String node, String event, Step awaitEnd) throws InterruptedException {
        CLUSTER.disconnect(node);
        try {
            end(event, awaitEnd);
        } finally {
            CLUSTER.reconnect(node);
            awaitReadiness(node, "True");
        }
        forAll(ComparedRelease::awaitSettled);
    }

    private static void awaitReadiness(String node, String status) {
        CLUSTER.run("kubectl", "wait", "--for=condition=Ready=" + status, "node/" + node, "--timeout=2m");
    }

    /** Starts the clients, and moves every program to each of the given nodes in turn. */
    private void begin(String... nodes) throws InterruptedException {
        forAll(ComparedRelease::startClient);
        for (var node : nodes) {
            var other = node.equals(FIRST_NODE) ? SECOND_NODE : FIRST_NODE;
            CLUSTER.run("kubectl", "cordon", other);
            try {
                forAll(release -> release.moveTo(node));
            } finally {
                CLUSTER.run("kubectl", "uncordon", other);
            }
        }
        forAll(ComparedRelease::beginEvent);
    }

    private void end(String event, Step step) throws InterruptedException {
        var row = table.computeIfAbsent(event, _ -> new ConcurrentHashMap<>());
        forAll(release -> {
            step.run(release);
            row.put(release, release.endEvent(event));
        });
    }

    private void forAll(Step step) throws InterruptedException {
        var tasks = releases.stream()
                .<Callable<Boolean>>map(release -> () -> {
                    try {
                        step.run(release);
                        return true;
                    } catch (AssertionError | RuntimeException e) {
                        throw new AssertionError(release + ": " + e.getMessage() + "\n" + release.diagnostics(), e);
                    }
                })
                .toList();
        try (var threads = Executors.newCachedThreadPool()) {
            for (var result : threads.invokeAll(tasks)) {
                result.get();
            }
        } catch (ExecutionException e) {
            throw new AssertionError(e.getMessage(), e);
        }
    }

    private void expectNoFailure(String event, Predicate<ComparedRelease> which) {
        table.getOrDefault(event, Map.of()).forEach((release, traffic) -> {
            if (which.test(release)) {
                softly.assertThat(traffic.failures())
                        .as("%s of %s", event, release)
                        .isEmpty();
            }
        });
    }

    private void printTable() {
        System.out.println("kube: failed requests and the longest gap for " + releases);
        table.forEach((event, row) -> {
            var cells = releases.stream()
                    .filter(row::containsKey)
                    .map(row::get)
                    .map(traffic -> String.format(
                            Locale.ROOT,
                            "%,d; %.1f s",
                            traffic.failures().size(),
                            traffic.longestGap().toMillis() / 1000.0))
                    .toList();
            System.out.printf("kube: | %s | %s |%n", event, String.join(" | ", cells));
        });
    }

    @AfterEach
    void deleteReleases() throws IOException {
        for (var release : releases) {
            release.close();
        }
    }
}
