package io.incumbent.api.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.http.RouteServer;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.TestLeadership;
import io.incumbent.election.loop.LeadershipNotifier;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the event stream route in isolation, with short intervals and a low connection limit. */
@Timeout(60)
class EventsRouteTest {

    private static final Duration INTERVAL = Duration.ofMillis(50);

    private final AtomicInteger recordedStateCount = new AtomicInteger();
    private final TestLeadership leadership = new TestLeadership(new LeadershipNotifier()) {
        @Override
        public LeadershipState recordAndGetState() {
            recordedStateCount.incrementAndGet();
            return super.recordAndGetState();
        }
    };
    private volatile boolean showsDetails = true;
    private RouteServer server;
    private URI uri;

    /** Runs after a client has connected but before it is registered. Does nothing by default. */
    private Runnable onConnect = () -> {};

    @BeforeEach
    void start() {
        leadership.becomeStandby("web-1-77aa01fe", "web-1", 8);
        var events = new LeadershipEvents(leadership, new LeadershipNotifier()) {
            @Override
            long resumePosition(Optional<String> lastEventId, List<LeadershipEvent> events) {
                onConnect.run();
                refresh(); // Detects the change, as an iteration of the election loop would.
                return super.resumePosition(lastEventId, events);
            }
        };
        server = new RouteServer((_, router) -> new EventsRoute(
                        events, _ -> showsDetails, INTERVAL, INTERVAL, 2, new SimpleMeterRegistry())
                .install(router));
        uri = server.uri();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void sendsKeepAliveComments() throws Exception {
        try (var client = new EventClient(uri)) {
            client.nextEvent();

            assertThat(client.nextComment()).isEqualTo(":");
            assertThat(client.nextComment()).isEqualTo(":");
        }
    }

    /**
     * Periodic trust events tell a client how long it may keep acting as the leader. The instance records each event
     * before sending it, so that after a restart it knows how long clients may still rely on the previous process.
     */
    @Test
    void leaderSendsPeriodicTrustEvents() throws Exception {
        leadership.becomeLeader(9);
        try (var client = new EventClient(uri)) {
            var change = client.nextEvent().data();
            var trust = client.nextEvent("trust");
            var nextTrust = client.nextEvent("trust").data();

            assertThat(change.getLong("trustedForMillis")).isEqualTo(8412);
            assertThat(trust.id())
                    .as("a trust event is not a change, so it has no ID to resume from")
                    .isEmpty();
            assertThat(trust.data().getLong("term")).isEqualTo(9);
            assertThat(trust.data().fieldNames()).isEqualTo(change.fieldNames());
            assertThat(nextTrust.getInstant("asOf"))
                    .isAfterOrEqualTo(trust.data().getInstant("asOf"));
            assertThat(recordedStateCount)
                    .as("each report was recorded before it was sent")
                    .hasValueGreaterThanOrEqualTo(3);
        }
    }

    @Test
    void stopsSendingDetailsWhenTokenIsRevoked() throws Exception {
        leadership.becomeLeader(9);
        try (var client = new EventClient(uri)) {
            assertThat(client.nextEvent("trust").data().fieldNames()).contains("instance");

            showsDetails = false;

            var event = Awaitility.await()
                    .pollInSameThread()
                    .until(() -> client.nextEvent("trust").data(), data -> !data.containsKey("instance"));
            assertThat(event.fieldNames())
                    .containsExactlyInAnyOrder("group", "role", "term", "trustedForMillis", "asOf", "leader");
            assertThat(event.getJsonObject("leader").fieldNames()).containsExactly("term");
        }
    }

    @Test
    void replaysNoEventsToClientThatMayNotSeeDetails() throws Exception {
        onConnect = () -> leadership.becomeLeader(9);
        String fromStart;
        try (var client = new EventClient(uri)) {
            fromStart = "Last-Event-ID: " + client.nextEvent().id().replaceFirst("-.*", "-0");
        }

        showsDetails = false;

        try (var anonymous = new EventClient(uri, fromStart)) {
            assertThat(anonymous.nextEvent().role()).isEqualTo("leader");
        }
    }

    @Test
    void standbySendsNoTrustEvents() throws Exception {
        try (var client = new EventClient(uri)) {
            assertThat(client.nextEvent().data().getLong("trustedForMillis")).isZero();
            assertThat(client.nextComment()).isEqualTo(":");
        }
        assertThat(recordedStateCount).as("no report was recorded").hasValue(0);
    }

    /**
     * The role changes while the first client is connecting. If the stream missed that change, the client would see an
     * outdated leader until the next change.
     */
    @Test
    void sendsRoleChangeThatRacesWithFirstConnection() throws Exception {
        onConnect = () -> leadership.becomeLeader(9);

        try (var client = new EventClient(uri)) {
            assertThat(client.nextEvent().role()).isEqualTo("follower");
            assertThat(client.nextEvent().role()).isEqualTo("leader");
        }
    }

    @Test
    void returnsRetryAfterWhenConnectionLimitIsReached() throws Exception {
        try (var first = new EventClient(uri);
                var second = new EventClient(uri)) {
            first.nextEvent();
            second.nextEvent();
            try (var third = new EventClient(uri)) {
                assertThat(third.responseHeaders)
                        .startsWith("HTTP/1.1 503 ")
                        .containsIgnoringCase("retry-after: 5\n")
                        .contains("application/problem+json");
            }
        }
    }
}
