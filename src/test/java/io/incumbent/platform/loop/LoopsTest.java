package io.incumbent.platform.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.time.Backoff;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.lang3.function.FailableRunnable;
import org.junit.jupiter.api.Test;

class LoopsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Backoff NO_BACKOFF = new Backoff(Duration.ZERO, Duration.ZERO, new Random(1));

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private long now = Long.MAX_VALUE - 1; // close to overflow
    private final List<String> exitReasons = new ArrayList<>();
    private final Loops loops = new Loops(() -> now, meters, NO_BACKOFF, exitReasons::add);

    private void advance(Duration duration) {
        now += duration.toNanos();
    }

    @Test
    void livenessFailsOnlyWhenNonIoLoopStalls() {
        var nonIoLoop = loops.create("computing", Work.NO_IO);
        var storeLoop = loops.create("calling", Work.CALLS_STORES);
        nonIoLoop.expectProgressWithin(SECOND);
        storeLoop.expectProgressWithin(SECOND.multipliedBy(2));

        advance(SECOND.plus(Loops.OVERDUE_TOLERANCE).minusNanos(1));
        assertThat(loops.stuckLoops()).isEmpty();
        assertThat(loops.isAlive()).isTrue();
        advance(Duration.ofNanos(1));
        assertThat(loops.stuckLoops()).containsExactly("computing");
        assertThat(loops.isAlive()).isFalse();

        nonIoLoop.expectProgressWithin(SECOND);
        advance(SECOND);
        assertThat(loops.stuckLoops()).as("the loop may be blocked by a store").containsExactly("calling");
        assertThat(loops.isAlive()).isTrue();
        storeLoop.markIdle();
        assertThat(loops.stuckLoops()).isEmpty();
    }

    @Test
    void loopThatNeverRanIsNotStuck() {
        loops.create("new", Work.NO_IO);
        advance(Duration.ofDays(1));

        assertThat(loops.stuckLoops()).isEmpty();
        assertThat(loops.isAlive()).isTrue();
    }

    @Test
    void loopThatFailsEveryIterationIsStuck() {
        var loop = loops.create("failing", Work.NO_IO);
        loop.expectProgressWithin(SECOND);
        var stuckLoopsPerIteration = new ArrayList<List<String>>();

        run(loop, 3, () -> {
            advance(Loops.OVERDUE_TOLERANCE);
            stuckLoopsPerIteration.add(loops.stuckLoops());
            throw new IllegalStateException("no");
        });

        assertThat(stuckLoopsPerIteration).containsExactly(List.of(), List.of("failing"), List.of("failing"));
        assertThat(loops.stuckLoops()).as("the loop has exited").isEmpty();
    }

    @Test
    void countsEveryFailureAndLogsOncePerMinute() {
        var loop = loops.create("failing", Work.CALLS_STORES);
        try (var log = new LogCapture(Loop.class)) {
            run(loop, 3, LoopsTest::fail);
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("loop iteration failed; continuing loop=failing");
            advance(Duration.ofMinutes(1));
            run(loop, 1, LoopsTest::fail);
            assertThat(log.lines()).hasSize(2);
        }
        assertThat(meters.counter("incumbent.loop.failures", "loop", "failing").count())
                .isEqualTo(4);
        assertThat(exitReasons).isEmpty();
    }

    /**
     * An error can be permanent. For example, class loading keeps failing if the JAR files are replaced while the
     * process is running.
     */
    @Test
    void persistentErrorTerminatesProcess() {
        run(loops.create("program", Work.CALLS_STORES), Loop.MAX_CONSECUTIVE_FAILURES, () -> {
            throw new NoClassDefFoundError("x");
        });

        assertThat(exitReasons)
                .containsExactly("every iteration of the program loop is failing,"
                        + " most recently with java.lang.NoClassDefFoundError: x");
    }

    @Test
    void persistentStoreFailureDoesNotTerminateProcess() {
        run(loops.create("routing", Work.CALLS_STORES), 2 * Loop.MAX_CONSECUTIVE_FAILURES, LoopsTest::fail);

        assertThat(exitReasons).isEmpty();
    }

    @Test
    void intermittentErrorDoesNotTerminateProcess() {
        var iterations = new AtomicInteger();
        run(loops.create("election", Work.NO_IO), 4 * Loop.MAX_CONSECUTIVE_FAILURES, () -> {
            if (iterations.getAndIncrement() % 2 == 0) {
                throw new OutOfMemoryError("now and then");
            }
        });

        assertThat(exitReasons).isEmpty();
    }

    /** The error handler can fail when there is not enough memory left to log the original error. */
    @Test
    void errorInErrorHandlerTerminatesProcess() {
        var outOfMemoryLoops = new Loops(
                () -> {
                    throw new OutOfMemoryError("again");
                },
                meters,
                NO_BACKOFF,
                exitReasons::add);

        run(outOfMemoryLoops.create("election", Work.NO_IO), 5, LoopsTest::fail);

        assertThat(exitReasons)
                .containsExactly("the election loop was terminated by java.lang.OutOfMemoryError: again");
    }

    private static void fail() {
        throw new IllegalStateException("no");
    }

    private static void run(Loop loop, int iterations, FailableRunnable<Exception> iteration) {
        var remaining = new AtomicInteger(iterations);
        loop.run(() -> remaining.getAndDecrement() > 0, iteration);
    }
}
