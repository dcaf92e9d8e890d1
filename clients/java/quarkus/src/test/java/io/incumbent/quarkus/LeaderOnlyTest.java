package io.incumbent.quarkus;

import static io.incumbent.client.testing.ScriptedInstance.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.client.Term;
import io.incumbent.client.testing.ScriptedInstance;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@QuarkusTest
@Timeout(120)
class LeaderOnlyTest {

    @Singleton
    static class Job {

        private final BlockingQueue<Long> terms = new LinkedBlockingQueue<>();
        private final CountDownLatch mayReturn = new CountDownLatch(1);

        @LeaderOnly
        @Scheduled(every = "1s")
        void run() throws InterruptedException {
            terms.add(Term.current().number());
            mayReturn.await();
        }

        @LeaderOnly
        Optional<String> query() {
            return Optional.of("ran");
        }

        long awaitRun() throws InterruptedException {
            return terms.take();
        }

        void finishRun() {
            mayReturn.countDown();
        }
    }

    @Inject
    Job job;

    @Test
    void handoverWaitsForScheduledMethod() throws Exception {
        try (var instance = new ScriptedInstance(Path.of("target/session.sock"));
                var peer = instance.accept()) {
            assertThat(job.query()).isEmpty();
            peer.grant(7);
            assertThat(job.awaitRun()).isEqualTo(7);
            assertThat(job.query()).contains("ran");

            peer.stop(7).send("WAKE").stop(7);
            assertThat(job.query()).isEmpty();
            job.finishRun();
            peer.send("STOP 7 " + PERIOD).expect("IDLE");
        }
    }
}
