package io.incumbent.client;

import static io.incumbent.client.testing.ScriptedInstance.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.client.testing.ScriptedInstance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class DiagnosticsTest {

    private final ClientLog log = new ClientLog();
    private final Path socket;

    DiagnosticsTest(@TempDir Path directory) {
        socket = directory.resolve("s");
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void logsEachNewCauseOfAConnectionFailureOnce() throws Exception {
        try (var session = attach(socket)) {
            log.awaitLine("No session");
            try (var instance = new ScriptedInstance(socket)) {
                for (var response : List.of("ERROR full", "NONSENSE", "ERROR full", "NONSENSE")) {
                    try (var peer = instance.accept()) {
                        peer.send(response).expect(ScriptedInstance.CLOSED);
                    }
                }
            }
            assertThat(session.isAttached()).isFalse();
            assertThat(log.matching("ERROR full")).hasSize(1);
            assertThat(log.matching("NONSENSE")).hasSize(1);
        }
    }

    @Test
    void warnsAboutASecondSessionOnlyWhileTheFirstIsOpen() {
        attach(socket).close();
        var first = attach(socket);
        try (first) {
            attach(socket.resolveSibling("other")).close();
            assertThat(log.matching("only one of them")).isEmpty();
            attach(socket.resolveSibling("./s")).close();
            assertThat(log.matching("only one of them")).hasSize(1);
        }
    }

    @Test
    void logsAMissedDeadlineThatOnlyTheWorkHasSeen() throws InterruptedException {
        var now = new AtomicReference<>(new Moment(0, 0));
        var term = new Term(Grant.simulated(7), new Moment(0, 0), Duration.ofSeconds(8), now::get);
        var ended = new CountDownLatch(1);
        new Work(term, new Work.Callbacks(it -> now.set(new Moment(0, 9000)), it -> {}), ended::countDown).start();
        ended.await();
        assertThat(log.matching("has not stopped by its deadline")).hasSize(1);
    }

    @Test
    void interruptsAMethodWhileAListenerBlocksAndNamesTheOutage() throws Exception {
        var mayStop = new Semaphore(0);
        Consumer<Object> events = event -> mayStop.acquireUninterruptibly(event instanceof TermStopping ? 1 : 0);
        try (var instance = new ScriptedInstance(socket);
                var gate = new LeaderGate(Optional.empty(), events)) {
            var method = new GatedMethod(
                    gate,
                    Runnable.class,
                    Runnable.class.getMethod("run"),
                    new GatedMethod.Options(false, false, false));
            gate.attach(Optional.of(socket));
            try (var peer = instance.accept()) {
                peer.grant(7);
                RealInstance.awaitTerm(gate.session());
                assertThatThrownBy(() -> method.call(this, () -> {
                            peer.send("RUN 7 " + PERIOD / 20);
                            return Optional.of(new LinkedBlockingQueue<>().take());
                        }))
                        .isInstanceOf(InterruptedException.class);
                mayStop.release();
                assertThat(log.awaitLine("Interrupted")).contains("java.lang.Runnable.run", "outage of PostgreSQL");
            } finally {
                mayStop.release(); // After a failed assertion, closing the gate would wait for the listener.
            }
        }
    }

    @Test
    void reportsAndInterruptsAStartListenerThatBlocks() throws Exception {
        Consumer<Object> events = event -> {
            while (event instanceof TermStarted && !Thread.interrupted()) {
                LockSupport.park();
            }
        };
        try (var instance = new ScriptedInstance(socket);
                var gate = new LeaderGate(Optional.empty(), events)) {
            gate.attach(Optional.of(socket));
            try (var peer = instance.accept()) {
                peer.grant(7);
                RealInstance.awaitTerm(gate.session());
                assertThat(gate.run(() -> "ran")).isEmpty();
                assertThat(log.matching("a listener of TermStarted has not returned"))
                        .hasSize(1);
                peer.stop(7).send("STOP 7 0").expect("IDLE strict");
            }
        }
    }

    private static Session attach(Path path) {
        return Session.builder().socket(path).onStop(term -> {}).attach();
    }
}
