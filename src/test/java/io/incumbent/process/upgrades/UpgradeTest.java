package io.incumbent.process.upgrades;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Slice;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.LeaderAudit;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the documented upgrade procedures against real builds of earlier releases. The data of every release must open,
 * but only the latest release supports a rolling upgrade and a rollback.
 *
 * <p>The installation starts without a group name, and gets the name {@code default} with its first upgrade.
 */
@Tag("upgrades")
@NeedsProcesses
class UpgradeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String FIRST_RELEASE = "a50987a";
    private static final String SECOND_RELEASE = "f42a9e5";
    private static final String CURRENT_BUILD = "today";

    /** The released commits, oldest first. The latest may have the same schema version as the current build. */
    private static final List<String> RELEASES = List.of(
            FIRST_RELEASE,
            SECOND_RELEASE,
            "ea962784",
            "efdb89f3",
            "123238c0",
            "2d37b251",
            "2e6134af",
            "ec34139b",
            "c889c71d");

    record Scenario(String release, boolean rolling, int roles) {}

    static List<Scenario> rollingScenarios() {
        return slice(List.of(RELEASES.getLast()), /* rolling= */ true);
    }

    static List<Scenario> stoppedScenarios() {
        return slice(RELEASES, /* rolling= */ false);
    }

    private static List<Scenario> slice(List<String> releases, boolean rolling) {
        var scenarios = new ArrayList<Scenario>();
        for (int roles = 1; roles <= 2; roles++) {
            for (var release : releases) {
                scenarios.add(new Scenario(release, rolling, roles));
            }
        }
        return Slice.of(scenarios, scenarios.size());
    }

    /** Most installations upgrade this way, so CI runs this test. The other one is a release test. */
    @ParameterizedTest
    @MethodSource("rollingScenarios")
    void rollingUpgradeFromLatestReleasePreservesData(Scenario scenario) throws Exception {
        run(scenario);
    }

    @ParameterizedTest
    @MethodSource("stoppedScenarios")
    void stoppedUpgradeFromAnyReleasePreservesData(Scenario scenario) throws Exception {
        run(scenario);
    }

    private static void run(Scenario scenario) throws Exception {
        assumeThat(new ProcessBuilder("git", "cat-file", "-e", scenario.release())
                        .start()
                        .waitFor())
                .as("the Git history contains the release")
                .isZero();
        var build = new ProcessBuilder("make", executableOf(scenario.release()).toString())
                .redirectErrorStream(true)
                .start();
        var output = build.inputReader().readAllAsString();
        assertThat(build.waitFor()).as(output).isZero();

        var scripts = Path.of("target/released", scenario.release(), "deploy/postgresql")
                .toAbsolutePath();
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start()) {
            var setup = AdministratorSetup.withScript(
                    postgres, scripts.resolve(scenario.roles() == 2 ? "setup.sql" : "setup-self.sql"));
            var settings = Map.of(
                    "INCUMBENT_DATABASE_URL",
                    setup.url(),
                    "INCUMBENT_REDIS_HOSTS",
                    redis.url(),
                    "INCUMBENT_SCHEMA_MODE",
                    scenario.roles() == 2 ? "external" : "self",
                    "INCUMBENT_SIGNALS_AUTHENTICATION",
                    "none",
                    "INCUMBENT_DISPATCH_AUTHENTICATION",
                    "none",
                    "INCUMBENT_SIGNALS_ORDERING_POINTER",
                    "/account",
                    "JAVA_HOME",
                    System.getProperty("java.home"),
                    "JAVA_OPTS",
                    "-XX:TieredStopAtLevel=1");
            try (var cluster = InstanceCluster.withoutGroup(
                            InstanceCluster.withOverrides(InstanceCluster.STALL_TOLERANT_TIMINGS, settings));
                    var audit = new LeaderAudit()) {
                var deployment = new Deployment(scenario, cluster, audit);
                if (scenario.roles() == 2) {
                    deployment.migrate(scenario.release());
                    setup.runScript(scripts.resolve("grants.sql").toString(), AdministratorSetup.OWNER);
                }
                deployment.deploy(scenario.release());
                deployment.nameGroupAfterRejectedStart();
                if (!scenario.release().equals(RELEASES.getLast())) {
                    deployment.requireRejectedMigration();
                }
                var gaps = new ArrayList<>(List.of(deployment.deploy(CURRENT_BUILD)));

                if (scenario.release().equals(RELEASES.getLast())) {
                    gaps.add(deployment.deploy(scenario.release()));
                    gaps.add(deployment.deploy(CURRENT_BUILD));
                }
                assertThat(audit.violations()).isEmpty();
                assertThat(cluster.rows("SELECT group_name FROM incumbent.leadership"))
                        .containsExactly("default");
                System.out.println(scenario + ": seconds without a leader (upgrade, rollback, upgrade): " + gaps);
            }
        }
    }

    private static Path executableOf(String release) {
        return release.equals(CURRENT_BUILD)
                ? InstanceCluster.PROGRAM
                : Path.of("target/released", release, "bin/incumbent");
    }

    /** A deployment of two instances, together with the signals that it has stored. */
    private static final class Deployment {
        private final Scenario scenario;
        private final InstanceCluster cluster;
        private final LeaderAudit audit;
        private final Map<String, String> groupSetting = new HashMap<>();
        private final List<InstanceProcess> running = new CopyOnWriteArrayList<>();
        private final SignalsInEveryState signals = new SignalsInEveryState();
        private long term;

        Deployment(Scenario scenario, InstanceCluster cluster, LeaderAudit audit) {
            this.scenario = scenario;
            this.cluster = cluster;
            this.audit = audit;
        }

        /** Starts the current build without the upgrade step, and then follows the advice of its error. */
        void nameGroupAfterRejectedStart() throws IOException {
            var unnamed = start(CURRENT_BUILD);
            assertThat(unnamed.awaitExit()).isOne();
            assertThat(cluster.log(unnamed)).contains("incumbent.election.group is not set", "'default'");
            groupSetting.put("INCUMBENT_ELECTION_GROUP", "default");
        }

        /**
         * Replaces both instances with the given release, and returns the longest time without a leader, in seconds.
         */
        String deploy(String release) throws Exception {
            var done = new AtomicBoolean();
            var gap = CompletableFuture.supplyAsync(() -> measureLongestLeaderGap(done), Thread::startVirtualThread);
            try {
                var old = List.copyOf(running);
                if (!scenario.rolling()) {
                    stop(old);
                }
                if (scenario.release().equals(FIRST_RELEASE) && release.equals(CURRENT_BUILD)) {
                    await("the heartbeats are stale, because the first release does not record a stop")
                            .atMost(TIMEOUT)
                            .until(() -> cluster.rows("SELECT instance FROM incumbent.instances WHERE NOT stale")
                                    .isEmpty());
                }
                if (scenario.roles() == 2 && release.equals(CURRENT_BUILD)) {
                    migrate(release);
                }
                for (int i = 0; i < 2; i++) {
                    var next = start(release);
                    running.add(next);
                    if (scenario.rolling()) {
                        audit.watch(next);
                    }
                    await().atMost(TIMEOUT)
                            .untilAsserted(() -> assertThat(
                                            cluster.client().status(next.managementPort(), "/q/health/group/instance"))
                                    .as(() -> next.logTail(5))
                                    .isEqualTo(200));
                    stop(old.stream().limit(i + 1).toList());
                }
                await().atMost(TIMEOUT).until(() -> leader().isPresent());
            } finally {
                done.set(true);
            }
            int port = leader().orElseThrow().httpPort();
            long newTerm = given(at(port)).get("/leadership").jsonPath().getLong("term");
            assertThat(newTerm).isGreaterThan(term);
            term = newTerm;
            if (scenario.rolling()) {
                await("the audit has seen this leader").atMost(TIMEOUT).until(() -> audit.highestTerm() >= newTerm);
            }
            signals.verifyAndComplete(port);
            signals.populate(port, supportsSources(release));
            return "%.2f".formatted(gap.join() / 1e9);
        }

        void requireRejectedMigration() throws IOException {
            var job = startMigration(CURRENT_BUILD);
            assertThat(job.exit().join()).as(cluster.log(job)).isOne();
            assertThat(cluster.log(job)).containsPattern("instances=\"\\S+ \\(group default\\), \\S+ \\(group");
        }

        void migrate(String release) throws IOException {
            var job = startMigration(release);
            assertThat(job.exit().join()).as(cluster.log(job)).isZero();
        }

        private InstanceProcess startMigration(String release) throws IOException {
            cluster.useProgram(executableOf(release).toAbsolutePath());
            return cluster.run(
                    scenario.roles() == 2 ? Map.of("INCUMBENT_DATABASE_USERNAME", AdministratorSetup.OWNER) : Map.of(),
                    "migrate");
        }

        private static boolean supportsSources(String release) {
            return !Set.of(FIRST_RELEASE, SECOND_RELEASE).contains(release);
        }

        private InstanceProcess start(String release) throws IOException {
            cluster.useProgram(executableOf(release).toAbsolutePath());
            var settings = new HashMap<>(groupSetting);
            if (supportsSources(release)) {
                settings.putAll(
                        Map.of("INCUMBENT_SOURCES_RAW_BODY", "any", "INCUMBENT_SOURCES_RAW_HEADERS", "X-Event"));
            }
            if (release.equals(SECOND_RELEASE)) {
                // Otherwise, the last instance of this release would wait a minute for a successor.
                settings.put("INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "5s");
            }
            return cluster.run(settings);
        }

        private void stop(List<InstanceProcess> instances) {
            instances.forEach(InstanceProcess::stop);
            instances.forEach(instance -> instance.exit().join());
            running.removeAll(instances);
        }

        private Optional<InstanceProcess> leader() {
            return running.stream()
                    .filter(instance -> cluster.client().status(instance.httpPort(), "/leader") == 200)
                    .findFirst();
        }

        private long measureLongestLeaderGap(AtomicBoolean done) {
            long lastSeen = System.nanoTime();
            long longest = 0;
            while (!done.get()) {
                boolean hasLeader = leader().isPresent();
                longest = Math.max(longest, System.nanoTime() - lastSeen);
                lastSeen = hasLeader ? System.nanoTime() : lastSeen;
                LockSupport.parkNanos(20_000_000);
            }
            return longest;
        }
    }
}
