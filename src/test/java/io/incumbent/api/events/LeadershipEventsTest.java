package io.incumbent.api.events;

import static io.incumbent.api.http.Requests.head;
import static io.incumbent.api.http.Requests.post;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.http.Problem;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.TestLeadership;
import io.incumbent.stores.NeedsServers;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@Timeout(60)
@NeedsServers
class LeadershipEventsTest {

    @Inject
    TestLeadership leadership;

    @Inject
    MeterRegistry registry;

    @TestHTTPResource("/")
    URI uri;

    @BeforeEach
    void startAsStandby() {
        leadership.becomeStandby("web-1-77aa01fe", "web-1", 8);
    }

    @Test
    void sendsCurrentStateThenEachChangeOnce() throws Exception {
        try (var client = new EventClient(uri)) {
            var first = client.nextEvent();
            leadership.setRole(PublicRole.CANDIDATE);
            leadership.setRole(PublicRole.CANDIDATE);
            leadership.becomeLeader(9);
            leadership.becomeLeader(9);
            leadership.setRole(PublicRole.UNVERIFIED);

            assertThat(client.responseHeaders)
                    .startsWith("HTTP/1.1 200 ")
                    .contains("\ncontent-type: text/event-stream;charset=UTF-8\n")
                    .contains("\ncache-control: no-store\n", "\nX-Accel-Buffering: no\n");
            assertThat(first.role()).isEqualTo("follower");
            assertThat(first.data().getJsonObject("leader").getString("instance"))
                    .isEqualTo("web-1-77aa01fe");
            assertThat(first.data().fieldNames())
                    .containsExactly("group", "instance", "role", "term", "trustedForMillis", "leader", "asOf", "at");
            var second = client.nextEvent();
            assertThat(second.role()).isEqualTo("candidate");
            assertThat(second.data().getValue("leader")).isNull();
            var third = client.nextEvent();
            assertThat(third.role()).isEqualTo("leader");
            assertThat(third.data().getLong("term")).isEqualTo(9);
            var fourth = client.nextEvent();
            assertThat(fourth.role()).isEqualTo("unverified");
            assertThat(fourth.data().getValue("term")).isNull();
            assertThat(fourth.number()).isEqualTo(first.number() + 3);
        }
    }

    @Test
    void replaysMissedEventsAfterReconnect() throws Exception {
        String lastEventId;
        try (var client = new EventClient(uri)) {
            lastEventId = client.nextEvent().id();
        }
        leadership.becomeLeader(9);
        leadership.setRole(PublicRole.UNVERIFIED);

        try (var client = new EventClient(uri, "Last-Event-ID: " + lastEventId)) {
            assertThat(client.nextEvent().role()).isEqualTo("leader");
            var current = client.nextEvent();
            assertThat(current.role()).isEqualTo("unverified");
            lastEventId = current.id();
        }
        try (var client = new EventClient(uri, "Last-Event-ID: " + lastEventId)) {
            assertThat(client.nextEvent().id())
                    .as("the current state is sent when no events were missed")
                    .isEqualTo(lastEventId);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "00000000-1", "x", "%s-99999999999", "%s--5", "%s-x", "%s-0", "%s-"})
    void sendsCurrentStateForUnknownLastEventId(String id) throws Exception {
        for (int term = 1; term <= LeadershipEvents.MAX_RECENT_EVENTS + 1; term++) {
            leadership.becomeLeader(term);
        }
        String current;
        try (var client = new EventClient(uri)) {
            current = client.nextEvent().id();
        }
        var processId = current.substring(0, current.indexOf('-'));

        try (var client = new EventClient(uri, "Last-Event-ID: " + id.formatted(processId))) {
            assertThat(client.nextEvent().id()).isEqualTo(current);
        }
    }

    /** This test is slow because it takes megabytes of events to fill the socket buffers. */
    @Extended
    @Test
    void disconnectsStalledClient() throws Exception {
        double before = droppedStreamCount();
        try (var _ = new EventClient(uri);
                var activeClient = new EventClient(uri)) {
            // Send more than the socket buffers on both ends can hold.
            await().pollInterval(Duration.ofMillis(1)).until(() -> {
                for (int term = 1; term <= 20; term++) {
                    leadership.becomeLeader(term);
                }
                while (!Objects.equals(activeClient.nextEvent().data().getLong("term"), 20L)) {
                    // Read until this client has caught up.
                }
                return droppedStreamCount() > before;
            });

            assertThat(droppedStreamCount())
                    .as("the active client is not dropped")
                    .isEqualTo(before + 1);
        }
        await().until(() -> openStreamCount() == 0);
    }

    @Test
    void broadcastsToManyClients() throws Exception {
        var clients = new ArrayList<EventClient>();
        try {
            for (int i = 0; i < 100; i++) {
                clients.add(new EventClient(uri));
                assertThat(clients.getLast().nextEvent().role()).isEqualTo("follower");
            }
            assertThat(openStreamCount()).isEqualTo(100);
            leadership.becomeLeader(9);

            for (var client : clients) {
                assertThat(client.nextEvent().data().getLong("term")).isEqualTo(9);
            }
        } finally {
            for (var client : clients) {
                client.close();
            }
        }
        await().until(() -> openStreamCount() == 0);
    }

    /** The server must end the stream, because an open stream would delay the shutdown. */
    @Test
    void endsStreamWhenInstanceStops() throws Exception {
        try (var client = new EventClient(uri)) {
            client.nextEvent();
            leadership.setRole(PublicRole.STOPPED);

            assertThat(client.nextEvent().role()).isEqualTo("stopped");
            client.drain();
        }
        try (var lateClient = new EventClient(uri)) {
            assertThat(lateClient.nextEvent().role()).isEqualTo("stopped");
            lateClient.drain();
        }
    }

    @Test
    void allowsHeadAndRejectsPost() {
        head("/leadership/events").statusCode(200).contentType("text/event-stream");
        post("/leadership/events", "")
                .statusCode(405)
                .contentType(Problem.MEDIA_TYPE)
                .header("Allow", "GET, HEAD, OPTIONS");
    }

    private double droppedStreamCount() {
        return registry.get("incumbent.event.streams.dropped").counter().count();
    }

    private double openStreamCount() {
        return registry.get("incumbent.event.streams").gauge().value();
    }
}
