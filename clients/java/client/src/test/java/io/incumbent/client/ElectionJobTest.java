package io.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class ElectionJobTest {

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger runs = new AtomicInteger();
    private final ElectionJob job = new ElectionJob("job", this::call, () -> new Moment(nanos.get(), 0));
    private volatile Runnable body = () -> {};

    @Test
    void backoffDoublesAcrossTermsUntilARunSucceeds() {
        var seconds = new ArrayList<Long>();
        for (int i = 0; i < 7; i++) {
            seconds.add(backoffAfter(this::fail).toSeconds());
        }
        assertThat(seconds).containsExactly(10L, 20L, 40L, 80L, 160L, 300L, 300L);
        assertThat(backoffAfter(term -> {})).isZero();
        assertThat(backoffAfter(term -> term.fail(new IllegalStateException("broken"))))
                .hasSeconds(10);
    }

    @Test
    void failuresOfOtherMethodsAndStaleTermsNeitherCountNorReset() {
        Consumer<Term> otherMethodFails =
                term -> CompletableFuture.runAsync(term::signalFailure, it -> new Thread(it).start())
                        .join();
        assertThat(backoffAfter(this::fail)).hasSeconds(10);
        assertThat(backoffAfter(otherMethodFails)).isZero();
        assertThat(backoffAfter(otherMethodFails.andThen(this::fail))).isZero();
        assertThat(backoffAfter(term -> {
                    throw new FenceException(new StaleTermException(new SQLException("stale")));
                }))
                .isZero();
        assertThat(backoffAfter(this::fail)).hasSeconds(20);
    }

    @Test
    void delayedRunHappensUnlessItsTermEnds() throws InterruptedException {
        assertThat(backoffAfter(this::fail)).isPositive();
        var term = Term.simulated(2);
        var canceled = startDelayedRun(term);
        term.signalFailure();
        canceled.join();
        assertThat(runs).hasValue(1);

        var delayed = startDelayedRun(Term.simulated(3));
        nanos.addAndGet(job.remainingBackoff().toNanos());
        delayed.join();
        assertThat(runs).hasValue(2);
    }

    @Test
    void otherMethodsRunWhileAJobWithFailAfterBacksOff() throws Exception {
        try (var log = new ClientLog();
                var gate = new LeaderGate()) {
            var options = new GatedMethod.Options(false, true, false, 1);
            var method = new GatedMethod(gate, Runnable.class, Runnable.class.getMethod("run"), options);
            method.callOnElection(
                    "daily",
                    () -> false,
                    () -> method.call(this, () -> {
                        throw new IllegalStateException("broken");
                    }));
            gate.attachWithProperties(key -> key.endsWith("always-active") ? Optional.of("true") : Optional.empty());

            log.awaitLine("Delaying daily");
            await().atMost(RealInstance.TIMEOUT).until(() -> gate.run(() -> "other"), Optional::isPresent);
        }
    }

    private Thread startDelayedRun(Term term) {
        try (var log = new ClientLog()) {
            var thread = new Thread(() -> job.run(term));
            thread.start();
            log.awaitLine("Delaying job by 10 s");
            return thread;
        }
    }

    private Duration backoffAfter(Consumer<Term> behavior) {
        nanos.addAndGet(job.remainingBackoff().toNanos());
        var term = Term.simulated(1);
        body = () -> behavior.accept(term);
        job.run(term);
        return job.remainingBackoff();
    }

    private void fail(Term term) {
        throw new IllegalStateException("broken in " + term);
    }

    private int call() {
        int run = runs.incrementAndGet();
        body.run();
        return run;
    }
}
