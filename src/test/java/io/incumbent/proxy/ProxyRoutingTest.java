package io.incumbent.proxy;

import static io.incumbent.proxy.ProxyGroup.GET;
import static io.incumbent.proxy.ProxyGroup.OK;
import static io.incumbent.proxy.ProxyGroup.POST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests when requests wait, move and fail. */
@Timeout(120)
class ProxyRoutingTest {

    @RegisterExtension
    final ProxyGroup group = new ProxyGroup();

    @Test
    void sendsReturnedRequestToNextLeaderWithItsWholeBody() throws IOException {
        var former = group.standby();
        var next = group.standby();
        former.register(7);
        var client = next.request(POST);
        await("the former leader has returned the request")
                .atMost(Duration.ofMinutes(1))
                .until(() -> group.lookups.get() > 3);

        next.elect(8);

        var application = next.accept();
        assertThat(application.readUntil("\n\norder")).contains("Incumbent-Term: 8");
        application.send(OK);
        assertThat(client.readHead()).startsWith("HTTP/1.1 200");
    }

    @Test
    void neverRepeatsRequestThatMayHaveReachedApplication() throws IOException {
        var leader = group.leader();
        var client = group.standby().request(GET);
        var application = leader.accept();
        application.readHead();

        application.socket().close();

        assertThat(client.readHead()).startsWith("HTTP/1.1 502").doesNotContain("Retry-After");
    }

    @Test
    void givesUpOnSilentLeaderOnceAnotherIsElected() throws IOException {
        var leader = group.leader();
        var standby = group.standby();
        var client = standby.request(GET);
        leader.accept().readHead();

        standby.elect(8);

        assertThat(client.readHead()).startsWith("HTTP/1.1 502");
    }

    @Test
    void formerLeaderMakesItsClientsReconnect() throws Exception {
        var keepAlive = "HTTP/1.1 204 No Content\n\n";
        var former = group.leader();
        var next = group.standby();
        var client = former.request(GET);
        assertThat(former.respond(client, keepAlive)).doesNotContainIgnoringCase("close");
        former.proxy.onLeadershipChanged();
        former.proxy.awaitOpenRequests();

        former.stepDown();
        next.elect(8);
        former.proxy.onLeadershipChanged();

        assertThat(next.respond(client.send(GET), keepAlive)).containsIgnoringCase("Connection: close");
    }

    @Test
    void stoppingProxyWaitsUntilNewConnectionsHaveCeased() throws Exception {
        var leader = group.leader();
        var stopping = group.standby();
        leader.respond(stopping.request(GET), OK);
        stopping.proxy.onLeadershipChanged();
        stopping.proxy.beginShutdown();
        long connectedAt = System.nanoTime();
        leader.respond(stopping.request(GET), OK);

        stopping.proxy.awaitRerouting();

        assertThat(Duration.ofNanos(System.nanoTime() - connectedAt)).isGreaterThanOrEqualTo(ProxyServer.QUIET_TIME);
    }

    @Test
    void keepsForwardingWhileDatabaseIsDown() throws IOException {
        var leader = group.leader();
        var standby = group.standby();
        leader.respond(standby.request(GET), OK);
        group.databaseDown = true;
        leader.active = false;
        int lookups = group.lookups.get();
        var client = standby.request(GET);
        await("a lookup has failed").atMost(Duration.ofMinutes(1)).until(() -> group.lookups.get() > lookups);

        leader.active = true;

        assertThat(leader.respond(client, OK)).startsWith("HTTP/1.1 200");
    }

    @Test
    void followsLeaderWithLowerTermAfterRestore() throws IOException {
        var leader = group.leader();
        var standby = group.standby();
        leader.respond(standby.request(GET), OK);
        var restored = group.standby();

        leader.stepDown();
        restored.elect(2);

        assertThat(restored.respond(standby.request(GET), OK)).startsWith("HTTP/1.1 200");
    }

    @Test
    void namesCauseOfTimeout() throws IOException {
        group.waitTimeout = Duration.ofMillis(50);
        var replica = group.standby();
        assertThat(replica.request(POST).readAll()).startsWith("HTTP/1.1 503").contains("Retry-After: 1", "no leader");

        replica.elect(7);
        assertThat(replica.request(POST).readAll()).contains("no connection to the leader's application");

        replica.active = false;
        assertThat(replica.request(POST).readAll()).contains("did not become active");
    }

    @Test
    void rejectsRequestsBeyondLimitUntilClientsGiveUp() throws IOException {
        group.limits = new Limits(1, 1_000_000, OptionalLong.empty());
        var leader = group.leader();
        var first = leader.request(GET);
        var application = leader.accept();
        application.readHead();

        assertThat(leader.request(GET).readAll()).startsWith("HTTP/1.1 503").contains("Retry-After: 1", "too many");
        assertThat(leader.metrics
                        .counter("incumbent.proxy.requests.rejected", "group", "shop", "reason", "overloaded")
                        .count())
                .isOne();
        first.socket().close();
        application.readAll();
        assertThat(leader.respond(leader.request(GET), OK)).startsWith("HTTP/1.1 200");
    }

    @Test
    void evictsOnlyConnectionThatUsesMostMemory() throws IOException {
        group.limits = new Limits(100, 50_000, OptionalLong.empty());
        var replica = group.standby();
        var modest = replica.request(GET);

        assertThat(replica.request(GET.replace("\n\n", "\n" + "a:\n".repeat(500) + "\n"))
                        .readHead())
                .startsWith("HTTP/1.1 503");
        replica.elect(7);
        assertThat(replica.respond(modest, OK)).startsWith("HTTP/1.1 200");
    }

    @Test
    void stoppingProxyClosesConnectionAfterResponse() throws Exception {
        var leader = group.leader();
        var standby = group.standby();
        var client = standby.request(GET + GET);

        standby.proxy.beginShutdown();

        assertThat(leader.respond(client, OK)).contains("Connection: close");
        assertThat(client.readAll()).isEqualTo("done");
        standby.proxy.finishRequests();
    }

    @Test
    void idleProxyKeepsListeningUntilServicesHaveRemovedIt() throws Exception {
        var standby = group.standby();
        long start = System.nanoTime();

        standby.proxy.beginShutdown();
        standby.proxy.finishRequests();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void exportsDocumentedMetrics() throws IOException {
        var replica = group.standby();
        var client = replica.request(GET);
        await().until(() -> replica.gauge("open") == 1 && replica.gauge("waiting") == 1);

        replica.elect(7);
        replica.respond(client, OK);

        await().until(() -> replica.gauge("open") == 0 && replica.gauge("waiting") == 0);
        for (var meter : replica.metrics.getMeters()) {
            assertThat(Path.of("docs/reference/metrics.md"))
                    .content()
                    .contains(meter.getId().getName().replace('.', '_'));
            assertThat(meter.getId().getTag("group")).isEqualTo("shop");
            Optional.ofNullable(meter.getId().getTag("reason"))
                    .ifPresent(reason -> assertThat(Path.of("docs/reference/proxy.md"))
                            .content()
                            .contains("`" + reason + "`"));
        }
    }

    @Test
    void dropsWaitingRequestOfClientThatMayHaveLeft() throws IOException {
        var client = group.standby().request(POST);

        client.socket().shutdownOutput();

        assertThat(client.readAll()).startsWith("HTTP/1.1 503").contains("closed its side");
    }
}
