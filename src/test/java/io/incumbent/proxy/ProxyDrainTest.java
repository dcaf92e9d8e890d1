package io.incumbent.proxy;

import static io.incumbent.proxy.ProxyGroup.GET;
import static io.incumbent.proxy.ProxyGroup.OK;
import static io.incumbent.proxy.ProxyGroup.POST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the two phases of a handover. Unless a test shortens them, the proxy's timeouts are longer than the test's. */
@Timeout(120)
class ProxyDrainTest {

    @RegisterExtension
    final ProxyGroup group = new ProxyGroup();

    private interface Phase {
        void run() throws InterruptedException;
    }

    private record OpenRequest(Wire client, Wire application) {

        static OpenRequest to(ProxyGroup.Replica leader, String text) throws IOException {
            var request = new OpenRequest(leader.request(text), leader.accept());
            request.application.readHead();
            return request;
        }

        void finish() throws IOException {
            application.send(OK);
            assertThat(client.readUntil("done")).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void firstPhaseServesNewRequestsAndWaitsOnlyForOlderOnes() throws Exception {
        var leader = group.leader();
        var older = OpenRequest.to(leader, GET);

        var phase = start(leader.proxy::awaitOpenRequests);
        OpenRequest.to(leader, POST).finish();
        var newer = OpenRequest.to(leader, GET);

        assertThat(phase).isNotDone();
        older.finish();
        phase.get();
        newer.finish();
    }

    @Test
    void firstPhaseEndsWhenWorkFails() throws Exception {
        var leader = group.leader();
        var request = OpenRequest.to(leader, GET);
        var phase = start(leader.proxy::awaitOpenRequests);

        leader.failed = true;

        phase.get();
        request.finish();
    }

    @Test
    void doesNotWaitForClientThatHasLeft() throws Exception {
        var leader = group.leader();
        OpenRequest.to(leader, GET).client.socket().close();

        leader.proxy.awaitOpenRequests();
        leader.proxy.drain();

        assertThat(leader.gauge("open")).as("the application has not responded").isOne();
    }

    @Test
    void shutdownLimitsFirstPhaseByWaitTimeout() throws Exception {
        group.waitTimeout = Duration.ofSeconds(1);
        var leader = group.leader();
        leader.openApplicationPort();
        var request = OpenRequest.to(leader, GET);
        var phase = start(leader.proxy::awaitOpenRequests);

        leader.proxy.beginShutdown();

        phase.get();
        request.finish();
    }

    @Test
    void secondPhaseHoldsNewRequestsForSuccessor() throws Exception {
        var leader = group.leader();
        var successor = group.standby();
        var request = OpenRequest.to(leader, GET);

        var phase = start(leader.proxy::drain);
        leader.request(POST);
        await().until(() -> leader.gauge("waiting") == 1);

        assertThat(phase).isNotDone();
        request.finish();
        phase.get();
        leader.stepDown();
        successor.elect(8);
        assertThat(successor.accept().readUntil("order")).contains("Incumbent-Term: 8");
    }

    @Test
    void abortsOverdueDownloadButNotPostAndCanBeAbandoned() throws Exception {
        group.stopTimeout = Duration.ofMillis(50);
        var leader = group.leader();
        var order = OpenRequest.to(leader, POST);
        var export = OpenRequest.to(leader, POST);
        export.application.send("HTTP/1.1 200 OK\nContent-Length: 4\n\n");
        export.client.readHead();
        var download = leader.request("GET / HTTP/1.0\n\n");
        leader.respond(download, "HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n");

        leader.proxy.awaitOpenRequests();
        leader.proxy.drain();

        order.finish();
        export.application.send("rows");
        assertThat(export.client.readUntil("rows")).isEqualTo("rows");
        assertThatThrownBy(download::readAll).isInstanceOf(SocketException.class);
        var held = leader.request(GET);
        leader.proxy.resume();
        assertThat(leader.respond(held, OK)).startsWith("HTTP/1.1 200");
    }

    @Test
    void abortsOverduePostIfQueueFillsWhileWorkStops() throws Exception {
        group.stopTimeout = Duration.ofMillis(50);
        group.limits = new Limits(3, 1_000_000, OptionalLong.empty());
        var leader = group.leader();
        var order = OpenRequest.to(leader, POST);
        leader.proxy.drain();

        leader.request(GET);

        assertThat(order.client.readHead()).startsWith("HTTP/1.1 502");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void halfFullQueueAbortsLongPollButNotStreamedResponseToPost(boolean onStandby) throws Exception {
        group.limits = new Limits(onStandby ? 100 : 10, 1_000_000, OptionalLong.empty());
        var leader = group.leader();
        group.limits = new Limits(10, 1_000_000, OptionalLong.empty());
        var entry = onStandby ? group.standby() : leader;
        var post = OpenRequest.to(leader, POST);
        post.application.send("HTTP/1.1 200 OK\nContent-Type: text/event-stream\nTransfer-Encoding: chunked\n\n");
        post.client.readHead();
        var poll = OpenRequest.to(leader, GET);

        var phase = start(leader.proxy::drain);
        for (int i = 0; i < 7; i++) {
            entry.request(GET);
        }

        assertThat(poll.client.readHead()).startsWith("HTTP/1.1 502");
        assertThat(phase).isNotDone();
        post.application.send("0\n\n");
        assertThat(post.client.readHead()).isEqualTo("0\n\n");
        phase.get();
    }

    private static Future<?> start(Phase phase) {
        var task = new FutureTask<>(() -> {
            phase.run();
            return true;
        });
        var thread = Thread.ofPlatform().daemon().start(task);
        await("the handover waits").until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }
}
