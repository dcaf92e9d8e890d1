package io.incumbent.client;

import static io.incumbent.client.testing.ScriptedInstance.CLOSED;
import static io.incumbent.client.testing.ScriptedInstance.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.testing.ScriptedInstance;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class SessionTest {

    @TempDir
    Path directory;

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void stopsOnTimeWhileInstanceHangs() throws Exception {
        try (var instance = new ScriptedInstance(socket());
                var session = builder().attach();
                var peer = instance.accept()) {
            peer.grant(7);
            assertThat(events.take()).isEqualTo("start 7");
            peer.send("RUN 7 " + (PERIOD / 4 + 300));
            assertThat(events.take()).isEqualTo("stop 7");
            assertThat(session.currentTerm()).isEmpty();
        }
    }

    @Test
    void confirmsOnlyAfterStopCallbackReturnsNormally() throws Exception {
        var mayReturn = new Semaphore(0);
        var builder = builder().onStop(term -> {
            boolean returns = mayReturn.tryAcquire();
            events.add("stop returns " + returns);
            if (!returns) {
                throw new AssertionError("still working");
            }
        });
        try (var instance = new ScriptedInstance(socket());
                var session = builder.attach();
                var peer = instance.accept()) {
            peer.grant(7);
            assertThat(events.take()).isEqualTo("start 7");
            peer.stop(7);
            assertThat(events.take()).isEqualTo("stop returns false");
            peer.send("WAKE").send("STOP 7 0").expect("STOPPING 7");
            // The deadline has passed, so this returns, but it must not detach.
            CompletableFuture.runAsync(session::close).get();
            peer.send("WAKE").send("STOP 7 0").expect("STOPPING 7");
            mayReturn.release();
            peer.expect(CLOSED);
        }
    }

    @Test
    void keepsConnectionAfterProtocolErrorUntilWorkHasEnded() throws Exception {
        var mayReturn = new CountDownLatch(1);
        var builder = builder().onStop(term -> {
            events.add("stopping");
            mayReturn.await();
        });
        try (var instance = new ScriptedInstance(socket());
                var session = builder.attach();
                var peer = instance.accept()) {
            peer.grant(7);
            assertThat(events.take()).isEqualTo("start 7");
            peer.send("RUN 8 " + PERIOD);
            assertThat(events.take()).isEqualTo("stopping");
            assertThat(session.currentTerm()).isEmpty();
            peer.send(""); // This fails if the client has closed the connection.
            mayReturn.countDown();
            instance.accept().close();
        }
    }

    @Test
    void failedStartIsStoppedAndGivesUpTerm() throws Exception {
        var builder = builder().onStart(term -> {
            throw new IllegalStateException("cannot start");
        });
        try (var instance = new ScriptedInstance(socket());
                var session = builder.attach();
                var peer = instance.accept()) {
            peer.send("RUN 7 " + PERIOD);
            assertThat(events.take()).isEqualTo("stop 7");
            String request = peer.read();
            while (request.matches("(WORKING|FAILING) 7")) {
                request = peer.send("STOP 7 " + PERIOD).read();
            }
            assertThat(request).isEqualTo("FAILED 7");
            assertThat(session.currentTerm()).isEmpty();
        }
    }

    @Test
    void closesFromCallback() throws Exception {
        var self = new CompletableFuture<Session>();
        var builder = builder().onStart(term -> self.get().close());
        try (var instance = new ScriptedInstance(socket());
                var session = builder.attach();
                var peer = instance.accept()) {
            self.complete(session);
            peer.send("RUN 7 " + PERIOD);
            assertThat(events.take()).isEqualTo("stop 7");
            String request = peer.read();
            assertThat(request.equals("WORKING 7") ? peer.read() : request).isEqualTo("STOPPING 7");
            peer.expect(CLOSED);
        }
    }

    @Test
    void requiresStopCallback() {
        assertThatThrownBy(() -> Session.builder().attach()).hasMessageContaining("Call onStop before attach");
    }

    @ParameterizedTest
    @ValueSource(strings = {"STOP 7 0", "STOP 7 3600000 interrupt"})
    void gateInterruptsSlowTaskAndClearsInterrupt(String response) throws Exception {
        try (var instance = new ScriptedInstance(socket());
                var gate = new LeaderGate()) {
            gate.attach(Optional.of(socket()));
            try (var peer = instance.accept()) {
                assertThat(gate.run(() -> "ran")).isEmpty();
                peer.grant(7);
                Optional<String> result = Optional.empty();
                while (result.isEmpty()) {
                    result = gate.run(() -> {
                        peer.stop(7);
                        assertThat(gate.run(() -> Term.current().number())).contains(7L);
                        peer.send(response);
                        while (!Thread.currentThread().isInterrupted()) {
                            LockSupport.park();
                        }
                        return "interrupted";
                    });
                }
                assertThat(Thread.interrupted()).isFalse();
                peer.expect("IDLE strict");
                assertThatThrownBy(Term::current).hasMessageContaining("No @LeaderOnly method");
            }
        }
    }

    private Path socket() {
        return directory.resolve("s");
    }

    private Session.Builder builder() {
        return Session.builder()
                .socket(socket())
                .onStart(term -> events.add("start " + term.number()))
                .onStop(term -> events.add("stop " + term.number()));
    }
}
