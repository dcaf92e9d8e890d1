package io.incumbent.election.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Term;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the writer contract against the fake API server. */
@NeedsServers
class RoutingWriterTest extends RoutingWriterContract {

    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestApiServer api;

    @BeforeEach
    void start() throws Exception {
        api = TestApiServer.start(directory);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Override
    TestNamespace api() {
        return api;
    }

    /** The Service ignores a pod that is not Ready, so removing the former leader would leave it without endpoints. */
    @Test
    void keepsFormerLeaderLabeledWhileSuccessorIsNotReady() throws Exception {
        var first = api.createPod("a");
        var second = api.createPod("b");
        labelWriter(new PausableLeadership(5), first).write(new Term(5));
        setReady(second, "False");
        var successor = new PausableLeadership(6);
        var writer = labelWriter(successor, second);
        var bothWereLabeled = new AtomicBoolean();
        var leadershipChecks = new AtomicInteger();
        // The writer checks its term before and after labeling its pod, and then once per poll.
        successor.onEachTermRead(() -> {
            if (leadershipChecks.incrementAndGet() == 5) {
                bothWereLabeled.set(hasLeaderLabel(first) && hasLeaderLabel(second));
                setReady(second, "True");
            }
        });

        writer.write(new Term(6));

        assertThat(bothWereLabeled).isTrue();
        assertThat(hasLeaderLabel(first)).isFalse();
    }

    @Test
    void removesFormerLeaderLabelIfSuccessorNeverBecomesReady() throws Exception {
        var first = api.createPod("a");
        var second = api.createPod("b");
        labelWriter(new PausableLeadership(5), first).write(new Term(5));
        setReady(second, "False");

        labelWriter(new PausableLeadership(6), second).write(new Term(6));

        assertThat(hasLeaderLabel(first)).isFalse();
    }

    private void setReady(PodIdentity pod, String status) {
        api.edit(
                "pods",
                pod.name(),
                object -> object.withObject("/status")
                        .putArray("conditions")
                        .addObject()
                        .put("type", "Ready")
                        .put("status", status));
    }
}
