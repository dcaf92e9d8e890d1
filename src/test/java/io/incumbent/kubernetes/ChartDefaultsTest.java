package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static io.incumbent.kubernetes.Orders.NAME;
import static io.incumbent.kubernetes.Orders.SELECTOR;
import static io.incumbent.kubernetes.TestImages.APPLICATION;
import static io.incumbent.kubernetes.WrappedProgram.TIMER_IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.kubernetes.TickRecorder.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Adopts and upgrades releases that set only the required values, and shorter waits for the checks. */
@NeedsCluster
@EnabledIfEnvironmentVariable(named = "INCUMBENT_NATIVE_IMAGE", matches = ".+")
@Execution(ExecutionMode.CONCURRENT)
class ChartDefaultsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String IMAGE_CHECK = "app.kubernetes.io/component=image-check";

    /** An image that is missing only shows when the check times out. */
    private static final String SHORT_IMAGE_CHECK = "imageCheck.timeoutSeconds=15";

    @AutoClose
    private static TestStores stores;

    @BeforeAll
    static void startStores() {
        stores = TestStores.start(Cluster.fromEnvironment(), TestImages.fromEnvironment(), "");
    }

    @Test
    void adoptionWaitsForTheOldPodAndMistypedTagStopsNoPod(@TempDir Path directory) throws IOException {
        Orders.withNamespace("adoption", stores, namespace -> {
            var ticks = TickRecorder.start(namespace);
            var orders = new Orders(namespace, directory);
            orders.deploy(APPLICATION + ":lingering", "--wait").expectSuccess();
            orders.wrapWithDefaults();

            orders.deploy(TIMER_IMAGE, "--set=incumbent.upgradeCheck.stableSeconds=2")
                    .expectSuccess();
            assertThat(ticks.runs()).extracting(run -> run.term() > 0).containsExactly(false, true);

            var pods = namespace.pods(SELECTOR);
            var upgrade = orders.deploy(APPLICATION + ":mistyped", "--atomic", "--set=incumbent." + SHORT_IMAGE_CHECK);
            assertThat(upgrade.err()).contains("rolled back", "pre-upgrade");
            assertThat(namespace.pods(SELECTOR)).isEqualTo(pods);
            assertThat(ticks.runs()).hasSize(2);
        });
    }

    @Test
    void badReleasesRollBackAndCrashLoopIsVisible(@TempDir Path directory) throws IOException {
        Orders.withNamespace("bad-release", stores, namespace -> {
            var ticks = TickRecorder.start(namespace);
            var orders = new Orders(namespace, directory);
            orders.wrapWithDefaults();
            orders.deploy(TIMER_IMAGE, "--set=replicaCount=2").expectSuccess();
            long term = awaitRunAfter(0, orders, ticks);

            var crashing = orders.deploy(APPLICATION + ":broken", "--set=replicaCount=2", "--atomic");
            assertThat(crashing.err()).contains("rolled back", "the new version keeps failing");
            term = awaitRunAfter(term, orders, ticks);

            var unready = orders.deploy(
                    APPLICATION + ":unready", "--set=replicaCount=2,livenessProbe.periodSeconds=1", "--atomic");
            assertThat(unready.err()).contains("rolled back", "the new version keeps failing");
            awaitRunAfter(term, orders, ticks);
            assertThat(ticks.runs()).extracting(Run::term).isSorted().doesNotHaveDuplicates();

            orders.deploy(APPLICATION + ":broken", "--set=replicaCount=2", "--no-hooks")
                    .expectSuccess();
            await("a visible crash loop")
                    .atMost(TIMEOUT)
                    .until(() ->
                            namespace.kubectl("get", "pods", "-l", SELECTOR).contains("CrashLoopBackOff"));
        });
    }

    private static long awaitRunAfter(long term, Orders orders, TickRecorder ticks) {
        orders.awaitLeaderAndStandby();
        return await("the program runs in a later term")
                .atMost(TIMEOUT)
                .until(() -> ticks.runs().stream().mapToLong(Run::term).max().orElse(0), latest -> latest > term);
    }

    /** The JVM image has no binary that runs in the application's image, so it is the harder case. */
    @Test
    void standaloneUpgradeStopsNoPodUnlessTheNewOnesCanStart() throws IOException {
        Orders.withNamespace("standalone", stores, namespace -> {
            var images = TestImages.fromEnvironment();
            var values = new ArrayList<>(images.helmArguments());
            values.add("--set=replicas=1,stores.existingSecret=" + TestStores.SECRET);
            var release = new Release(namespace, "incumbent", values).install();
            var leader = release.awaitLeader();

            var invalid = release.tryRun("upgrade", "--set=incumbent.election.ttl=1ms");
            assertThat(invalid.err()).contains("pre-upgrade", "failed: settings: ", "incumbent.election.ttl");
            var mistyped = release.tryRun("upgrade", "--set=image.tag=mistyped," + SHORT_IMAGE_CHECK);
            assertThat(mistyped.err()).contains("pre-upgrade");
            assertThat(release.pods()).containsExactly(leader);

            namespace.kubectl("delete", "jobs", "--selector", IMAGE_CHECK);
            var withApplication = new ArrayList<>(images.jvmHelmArguments());
            withApplication.addAll(
                    List.of("--set=image.runtime=jvm,replicas=0", "--set-json", """
                    applicationContainers=[{"name": "%s", "image": "%s:broken", "securityContext":
                      {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}]
                    """.formatted(NAME, APPLICATION)));
            assertThat(release.tryRun("upgrade", withApplication.toArray(String[]::new)))
                    .matches(CommandOutput::succeeded)
                    .extracting(CommandOutput::combinedOutput)
                    .asString()
                    .contains("passed: settings: all settings are valid")
                    .doesNotContain("this release is broken");
        });
    }
}
