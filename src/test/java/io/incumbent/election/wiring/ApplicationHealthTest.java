package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.LeadershipState.WaitingFor;
import io.incumbent.election.handover.FailingLeader;
import io.incumbent.election.protocol.Role;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests application health checks with two instances on real stores, each monitoring a separate application. */
@NeedsServers
class ApplicationHealthTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static ElectionTestBed testBed;
    private static HttpReceiver firstApplication;
    private static HttpReceiver secondApplication;

    @BeforeAll
    static void setUp() {
        testBed = new ElectionTestBed(
                TestConfig.merged(TestConfig.DEFAULT, Map.of("incumbent.election.renew-interval", "1s")));
        firstApplication = HttpReceiver.start();
        secondApplication = HttpReceiver.start();
    }

    @AfterAll
    static void tearDown() {
        testBed.close();
        firstApplication.close();
        secondApplication.close();
    }

    @Test
    void leadershipMovesToInstanceWithHealthyApplication() throws InterruptedException {
        setHealthy(firstApplication, false);
        setHealthy(secondApplication, false);
        var first = startSidecarFor(firstApplication);
        var second = startSidecarFor(secondApplication);

        await("both instances report why there is no leader")
                .atMost(TIMEOUT)
                .until(() -> isWaitingForApplication(first, firstApplication)
                        && isWaitingForApplication(second, secondApplication));
        assertThat(testBed.history())
                .as("history before the first successful health check")
                .isEmpty();

        setHealthy(firstApplication, true);
        awaitLeader(first);
        setHealthy(secondApplication, true);
        await().atMost(TIMEOUT).until(() -> second.state().isApplicationReady());

        setHealthy(firstApplication, false);
        awaitLeader(second);
        assertThat(testBed.history().getFirst().reason()).isEqualTo("unhealthy");
        await("the former leader sees the new leader")
                .atMost(TIMEOUT)
                .until(() -> first.state()
                        .leader()
                        .filter(leader -> leader.instance().equals(second.name()))
                        .isPresent());

        try (var log = new LogCapture(FailingLeader.class)) {
            setHealthy(secondApplication, false);
            log.awaitLine("WARN");
            assertThat(testBed.leaders()).containsExactly(second);
        }
        setHealthy(firstApplication, true);
        awaitLeader(first);
    }

    private static TestCoordinator startSidecarFor(HttpReceiver application) {
        var url = "http://127.0.0.1:" + application.port() + "/health";
        return testBed.start(1, Map.of("incumbent.application.health-url", url)).getLast();
    }

    private static void setHealthy(HttpReceiver application, boolean healthy) {
        application.respondWith(_ -> Reply.status(healthy ? 200 : 503));
    }

    /** Returns whether the instance reports its unhealthy application as the reason that there is no leader. */
    private static boolean isWaitingForApplication(TestCoordinator instance, HttpReceiver application) {
        var url = "http://127.0.0.1:" + application.port() + "/health";
        return instance.state()
                .waitingFor()
                .map(WaitingFor::detail)
                .filter(detail -> detail.contains(url) && detail.contains("HTTP 503"))
                .isPresent();
    }

    private static void awaitLeader(TestCoordinator expected) throws InterruptedException {
        expected.transitions().awaitRole(Role.Leader.class);
    }
}
