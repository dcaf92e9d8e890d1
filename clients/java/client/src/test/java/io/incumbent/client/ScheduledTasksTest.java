package io.incumbent.client;

import static io.incumbent.client.testing.ScriptedInstance.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.GatedMethod.Options;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.client.testing.ScriptedInstance;
import io.incumbent.client.testing.ScriptedInstance.Peer;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ScheduledTasksTest {

    private static final String TASK = "TASK " + Jobs.class.getName() + ".tick";

    @Retention(RetentionPolicy.RUNTIME)
    @interface Scheduled {}

    interface Jobs {
        @Scheduled
        void tick();

        @Scheduled
        void aMethodWhoseNameIsSoLongThatItDoesNotFitIntoARequestOfTheProtocol();

        void request();
    }

    private final BlockingQueue<Thread> callbackThreads = new LinkedBlockingQueue<>();
    private final LeaderGate gate = new LeaderGate(Optional.empty(), event -> {
        if (event instanceof TermStopping) {
            callbackThreads.add(Thread.currentThread());
        }
    });
    private final Path socket;
    private final ScriptedInstance instance;

    ScheduledTasksTest(@TempDir Path directory) throws IOException {
        socket = directory.resolve("s");
        instance = new ScriptedInstance(socket);
    }

    @AfterEach
    void close() throws IOException {
        gate.close();
        instance.close();
    }

    @Test
    void failsOverOnceAndReportsTheMethodUntilItSucceeds() throws Exception {
        var tick = declare("tick", Options.UNSET);
        try (var peer = attach("failures tasks")) {
            var first = grant(peer.expect(TASK).send("OK").expect("IDLE strict"), 7);
            fail(tick, 2);
            assertThat(first.isActive()).isTrue();
            fail(tick, 1);
            awaitEnd(peer, first).expect(TASK + " failing").send("OK").expect("FAILED 7");

            var second = grant(peer.send("WAIT").send("WAKE").expect("IDLE strict"), 8);
            fail(tick, 7);
            peer.send("RUN 8 " + PERIOD).expect(TASK + " failing");
            tick.call(this, Optional::empty);
            peer.send("OK").expect(TASK + " ok");
            tick.call(this, Optional::empty);
            peer.send("WAKE").send("OK").expect("WORKING 8");
            assertThat(second.isActive()).isTrue();
        }
    }

    @Test
    void failoverWaitsForOtherMethodsAndASuccessCancelsIt() throws Exception {
        var tick = declare("tick", Options.UNSET);
        try (var peer = attach("failures")) { // An instance without the feature gets no reports.
            var term = grant(peer.expect("IDLE strict"), 7);
            whileAnotherMethodRuns(() -> {
                fail(tick, 3);
                tick.call(this, Optional::empty);
            });
            assertThat(term.isActive()).isTrue();

            whileAnotherMethodRuns(() -> {
                fail(tick, 5);
                assertThat(term.isActive()).isTrue();
            });
            assertThat(term.wasFailedByCurrentThread())
                    .as("the other method is to blame")
                    .isFalse();
            awaitEnd(peer, term).expect("FAILED 7");
        }
    }

    @Test
    void explicitLimitsAndUnscheduledMethodsAreNotReported() throws Exception {
        var never = declare("tick", 0);
        var request = declare("request", Options.UNSET);
        var explicit = declare("tick", 5);
        try (var peer = attach("failures tasks")) {
            var term = grant(peer.expect("IDLE strict"), 7);
            fail(never, 6);
            fail(request, 6);
            fail(explicit, 4);
            assertThat(term.isActive()).isTrue();
            fail(explicit, 1);
            awaitEnd(peer, term).expect("FAILED 7");
        }
    }

    @Test
    void declaresOnlySchedulesThatAreOnAndDoesSoOnEachConnection() throws Exception {
        method("tick", Options.UNSET).declareSchedule(() -> true);
        declare("aMethodWhoseNameIsSoLongThatItDoesNotFitIntoARequestOfTheProtocol", Options.UNSET);
        for (int connection = 0; connection < 2; connection++) {
            try (var peer = attach("tasks")) {
                assertThat(peer.read())
                        .matches("TASK \\S+OfTheProtocol-[0-9a-f]+")
                        .hasSize(105);
                peer.send("OK").expect("IDLE strict");
            }
        }
    }

    private Peer attach(String features) throws IOException {
        gate.attach(Optional.of(socket));
        return instance.acceptWith(features);
    }

    private Term grant(Peer peer, long number) throws IOException {
        peer.grant(number);
        return RealInstance.awaitTerm(gate.session());
    }

    /** Answers the outstanding WORKING only once the work has ended, so that the client skips FAILING. */
    private Peer awaitEnd(Peer peer, Term term) throws InterruptedException {
        assertThat(term.hasFailed()).isTrue();
        callbackThreads.take().join();
        return peer.send("RUN " + term.number() + " " + PERIOD);
    }

    private void whileAnotherMethodRuns(Runnable action) {
        gate.run(() -> {
            CompletableFuture.runAsync(action, task -> new Thread(task).start()).join();
            return 0;
        });
    }

    private void fail(GatedMethod method, int times) {
        for (int i = 0; i < times; i++) {
            assertThatThrownBy(() -> method.call(this, () -> {
                        throw new IOException("broken");
                    }))
                    .hasMessage("broken");
        }
    }

    private GatedMethod declare(String name, int failAfter) throws NoSuchMethodException {
        var method = method(name, failAfter);
        method.declareSchedule(() -> false);
        return method;
    }

    private GatedMethod method(String name, int failAfter) throws NoSuchMethodException {
        return new GatedMethod(
                gate, Jobs.class, Jobs.class.getMethod(name), new Options(false, false, false, failAfter));
    }
}
