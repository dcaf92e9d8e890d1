package io.incumbent.quarkus;

import static io.incumbent.client.testing.RealInstance.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.client.Session;
import io.incumbent.client.Term;
import io.incumbent.client.TermStarted;
import io.incumbent.client.TermStopping;
import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.client.testing.Sql;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.test.junit.QuarkusTest;
import io.smallrye.health.SmallRyeHealthReporter;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@QuarkusTest
@Timeout(300)
class LeaderOnlyTest {

    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();

    /** The scheduler creates an instance for each run, and only the test's own instance has any work. */
    @Dependent
    static class Job {
        private final Queue<Runnable> work = new ConcurrentLinkedQueue<>();

        @LeaderOnly
        @Scheduled(every = "1s")
        void run() {
            Optional.ofNullable(work.poll()).ifPresent(Runnable::run);
        }

        @LeaderOnly(failAfter = 2)
        void fail() {
            throw new UnsupportedOperationException();
        }

        @LeaderOnly
        Optional<String> query() {
            return Optional.of("ran");
        }

        @LeaderOnly
        Optional<Term> term() {
            return Optional.of(Term.current());
        }

        Optional<Term> callItself() {
            return term();
        }
    }

    /** Nothing injects this bean, so Quarkus would remove it. */
    @ApplicationScoped
    static class CatchUp extends CatchUpBase {}

    abstract static class CatchUpBase {
        @LeaderOnly(runOnElection = true)
        void run() {
            EVENTS.add("ran " + Term.current().number());
        }
    }

    @Singleton
    static class Purge {
        private final AtomicBoolean ran = new AtomicBoolean();
        private final AtomicLong latestTerm = new AtomicLong();

        @LeaderOnly(runOnElection = true)
        @Scheduled(cron = "${purge.cron:off}")
        void switchedOff() {
            ran.set(true);
        }

        @LeaderOnly(runOnElection = true)
        @Scheduled(every = "${purge.every:off}")
        @Scheduled(every = "24h", delayed = "24h")
        void switchedOn() {
            latestTerm.set(Term.current().number());
        }
    }

    @Singleton
    static class Observers {
        void start(@Observes TermStarted event) {
            EVENTS.add("started " + event.term().number());
        }

        void stop(@Observes TermStopping event) {
            EVENTS.add("stopping " + event.term().number());
        }
    }

    @Inject
    Job job;

    @Inject
    Session session;

    @Inject
    MeterRegistry meters;

    @Inject
    SmallRyeHealthReporter health;

    @Inject
    Purge purge;

    @Inject
    DataSource dataSource;

    @Test
    void repeatedExceptionsFailTheTerm() {
        long number = RealInstance.awaitTerm(session).number();
        await().atMost(TIMEOUT).until(() -> EVENTS.contains("ran " + number));
        var term = session.currentTerm().orElseThrow();
        assertThatThrownBy(job::fail).isInstanceOf(UnsupportedOperationException.class);
        assertThat(term.isActive()).isTrue();
        assertThatThrownBy(job::fail).isInstanceOf(UnsupportedOperationException.class);
        assertThat(term.isActive()).isFalse();
        assertThat(RealInstance.awaitTerm(session).number()).isGreaterThan(number);
    }

    @Test
    void callFromTheSameBeanIsIntercepted() {
        assertThat(RealInstance.awaitTerm(job::callItself).number()).isPositive();
    }

    @Test
    void instanceStoresTheSchedulesThatAreOn() {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            try (var connection = dataSource.getConnection()) {
                assertThat(Sql.query(connection, "SELECT coalesce(work_tasks::text, '') FROM instance_metadata"))
                        .contains("Job.run", "Purge.switchedOn")
                        .doesNotContain("Purge.switchedOff", "Job.query");
            }
        });
    }

    @Test
    void jobThatIsSwitchedOffDoesNotRunOnElection() {
        try (var log = new ClientLog()) {
            long previous = RealInstance.replaceTerm(session).number();
            await().atMost(TIMEOUT).until(() -> purge.latestTerm.get() > previous);
            await().atMost(TIMEOUT)
                    .until(() -> purge.ran.get()
                            || !log.matching("switchedOff after the election").isEmpty());
            assertThat(purge.ran).isFalse();
        }
    }

    @Test
    void scheduledMethodSkipsTicksWhileItRunsButIsReentrant() {
        inScheduledMethod(() -> {
            inScheduledMethod(() -> EVENTS.add("reentered"));
            awaitSkippedTick("overlap");
        });
        assertThat(EVENTS).contains("reentered");
    }

    @Test
    void handoverWaitsForTheMethodAndTheNextTermHasItsEventsAndElectionRun() {
        long first = RealInstance.awaitTerm(session).number();
        inScheduledMethod(() -> {
            Term.current().fail(new IllegalStateException("ended by the test"));
            await().atMost(TIMEOUT).until(() -> EVENTS.contains("stopping " + first));
            for (int tick = 0; tick < 3; tick++) {
                awaitSkippedTick("inactive");
            }
            assertThat(CompletableFuture.supplyAsync(job::query, task -> new Thread(task).start())
                            .join())
                    .isEmpty();
            assertThat(health.getHealth().isDown()).isFalse();
            EVENTS.add("returned");
        });
        long next = RealInstance.awaitTerm(session).number();
        await().atMost(TIMEOUT).until(() -> EVENTS.contains("ran " + next));
        assertThat(EVENTS).endsWith("returned", "started " + next, "ran " + next);
    }

    @Test
    void reportsTheSessionOutsideTheReadinessCheck() {
        long term = RealInstance.awaitTerm(session).number();
        assertThat(job.query()).contains("ran");
        assertThat(health.getHealth().getPayload().toString())
                .contains("\"attached\":true", "\"term\":" + term, "Job.query.runs\":1");
        assertThat(health.getReadiness().getPayload().toString()).doesNotContain("attached");
    }

    /** Retries, because a tick may be running. */
    private void inScheduledMethod(Runnable work) {
        job.work.add(work);
        await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            job.run();
            return job.work.isEmpty();
        });
    }

    private void awaitSkippedTick(String reason) {
        var skips = meters.get("incumbent.method.skips")
                .tags("method", Job.class.getName() + ".run", "reason", reason)
                .functionCounter();
        double before = skips.count();
        await().atMost(TIMEOUT).until(() -> skips.count() > before);
    }
}
