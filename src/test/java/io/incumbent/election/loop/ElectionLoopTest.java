package io.incumbent.election.loop;

import static org.awaitility.Awaitility.await;

import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.protocol.Election;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.restart.RuntimeDirectory;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.StoreCalls;
import io.incumbent.election.store.TermStore;
import io.incumbent.election.store.Unused;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.database.schema.DatabaseStatus;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class ElectionLoopTest {

    private static final Ticker TICKER = System::nanoTime;

    private static final Timing TIMING = new Timing(
            Duration.ofSeconds(9),
            Duration.ofSeconds(3),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Timing.RedisOutage.STEP_DOWN);

    private static final DatabaseStatus CONNECTING = new DatabaseStatus(
            DatabaseState.CONNECTING, Optional.empty(), "connects", Instant.EPOCH, 1, Optional.empty());

    static Stream<Throwable> unexpectedErrors() {
        return Stream.of(
                new OutOfMemoryError("once"), new NoClassDefFoundError("x"), new IllegalStateException("a defect"));
    }

    @ParameterizedTest
    @MethodSource("unexpectedErrors")
    void keepsRunningAfterUnexpectedError(Throwable error) {
        var iterations = new AtomicInteger();
        var loop = newLoop(() -> {
            if (iterations.getAndIncrement() == 0) {
                ElectionLoopTest.<RuntimeException>rethrow(error);
            }
            return CONNECTING;
        });
        loop.start();
        try {
            await().dontCatchUncaughtExceptions().until(() -> iterations.get() > 1);
        } finally {
            loop.close();
        }
    }

    @SuppressWarnings("unchecked") // The cast allows throwing any Throwable without declaring it.
    private static <T extends Throwable> void rethrow(Throwable error) throws T {
        throw (T) error;
    }

    /** Creates an election loop with stub stores. The instance never registers, so the stores are never called. */
    private static ElectionLoop newLoop(DatabaseReadiness database) {
        var inbox = new Inbox();
        var identity = Identities.registered("default", "web-0", "host", "1");
        var stores = new ElectionStores(
                Unused.of(LeaseStore.class), Unused.of(TermStore.class), Unused.of(StoreCalls.class), Duration.ZERO);
        var directory = new RuntimeDirectory(Optional::empty, TICKER);
        var driver = new ElectionDriver(
                new Election(TIMING, new SecureRandom()),
                new CurrentRole(TICKER),
                TICKER,
                new ClockJumpWatch(TICKER, InstantSource.system(), TIMING),
                new Eligibility(TICKER, inbox, true),
                new Registrar(identity, TIMING, TICKER, stores, database, directory, new SecureRandom()),
                _ -> {},
                List.of(),
                List.of());
        return new ElectionLoop(driver, identity, TICKER, inbox, new Loops(TICKER, new SimpleMeterRegistry()));
    }
}
