package io.incumbent.spring;

import static io.incumbent.client.testing.RealInstance.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.client.Session;
import io.incumbent.client.Term;
import io.incumbent.client.TermStarted;
import io.incumbent.client.TermStopping;
import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.scheduling.annotation.Scheduled;

@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JobsTest {

    private static final Duration TIMEOUT = RealInstance.TIMEOUT;
    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();
    private static final AtomicBoolean PURGED = new AtomicBoolean();

    /** The work of the scheduled methods, which only the test's own thread has. */
    private static final ThreadLocal<Runnable> WORK = ThreadLocal.withInitial(() -> () -> {});

    static class Jobs {
        @LeaderOnly
        @Scheduled(fixedRate = 20)
        Optional<String> frequent() {
            WORK.get().run();
            return Optional.of("ran");
        }

        @LeaderOnly(concurrent = true)
        @Scheduled(cron = Scheduled.CRON_DISABLED)
        Optional<String> overlapping() {
            WORK.get().run();
            return Optional.of("ran");
        }

        @LeaderOnly(runOnElection = true)
        @Scheduled(cron = "${purge.cron:-}")
        void purge() {
            PURGED.set(true);
        }

        @LeaderOnly
        @Scheduled(cron = Scheduled.CRON_DISABLED)
        Optional<String> rare() {
            WORK.get().run();
            return Optional.of("ran");
        }

        @LeaderOnly
        <T> T request(Supplier<T> work) {
            return work.get();
        }
    }

    /** Nothing else creates this lazy bean. */
    static class CatchUp {
        @LeaderOnly(runOnElection = true)
        @Scheduled(cron = Scheduled.CRON_DISABLED)
        @Scheduled(initialDelayString = "P1D")
        void run() {
            EVENTS.add("ran " + Term.current().number());
        }
    }

    static class Listeners {
        private boolean hasThrown;

        @EventListener
        void start(TermStarted event) {
            EVENTS.add("started " + event.term().number());
        }

        @Order(1)
        @EventListener(TermStopping.class)
        void failOnce() {
            if (!hasThrown) {
                hasThrown = true;
                throw new IllegalStateException("still working");
            }
        }

        @Order(2)
        @EventListener
        void stop(TermStopping event) {
            EVENTS.add("stopping " + event.term().number());
        }
    }

    private final ConfigurableApplicationContext context =
            TestApplication.start(Jobs.class, CatchUp.class, Listeners.class);
    private final Session session = context.getBean(Session.class);
    private final Jobs jobs = context.getBean(Jobs.class);
    private final MeterRegistry meters = context.getBean(MeterRegistry.class);

    @BeforeEach
    void awaitTerm() {
        WORK.remove();
        RealInstance.awaitTerm(session);
    }

    @AfterAll
    void close() {
        context.close();
    }

    @Test
    void scheduledMethodSkipsTicksAndCallsWhileItRunsButIsReentrant() {
        WORK.set(() -> {
            WORK.remove();
            assertThat(jobs.frequent()).contains("ran");
            assertThat(onOtherThread(jobs::frequent)).isEmpty();
            assertThat(onOtherThread(() -> jobs.request(jobs::frequent))).isEmpty();
            double skipped = skips("overlap");
            await().atMost(TIMEOUT).until(() -> skips("overlap") > skipped);
        });
        await().atMost(TIMEOUT).pollInSameThread().until(jobs::frequent, Optional::isPresent);
    }

    @Test
    void firstOverlapWarns() {
        WORK.set(() -> assertThat(onOtherThread(jobs::rare)).isEmpty());
        try (var log = new ClientLog()) {
            jobs.rare();
            jobs.rare();
            assertThat(log.matching("WARNING Skipped " + Jobs.class.getName() + ".rare"))
                    .hasSize(1);
        }
    }

    @Test
    void otherMethodsMayOverlap() {
        WORK.set(() -> assertThat(onOtherThread(jobs::overlapping)).contains("ran"));
        assertThat(jobs.overlapping()).contains("ran");
        assertThat(jobs.request(() -> onOtherThread(() -> jobs.request(() -> "ran"))))
                .isEqualTo("ran");
    }

    @Test
    void eachTermHasAStartEventThenAnElectionRunAndAStopEventForEveryListener() {
        await().atMost(TIMEOUT).until(() -> EVENTS.size() == 2);
        long first;
        try (var log = new ClientLog()) {
            first = RealInstance.replaceTerm(session).number();
            await().atMost(TIMEOUT)
                    .until(() -> PURGED.get()
                            || !log.matching("purge after the election").isEmpty());
            assertThat(PURGED).as("a job that is switched off has run").isFalse();
        }
        long next = RealInstance.awaitTerm(session).number();
        await().atMost(TIMEOUT).until(() -> EVENTS.contains("ran " + next));
        assertThat(EVENTS)
                .containsExactly(
                        "started " + first,
                        "ran " + first,
                        "stopping " + first,
                        "stopping " + first,
                        "started " + next,
                        "ran " + next);
        assertThat(skips("inactive")).isPositive();
    }

    @Test
    void reportsTheSessionAndTheMethods() {
        long term = RealInstance.awaitTerm(session).number();
        var name = Jobs.class.getName() + ".request";
        jobs.request(() -> 0);
        var runs = (long) meters.get("incumbent.method.runs")
                .tag("method", name)
                .functionCounter()
                .count();
        assertThat(runs).isPositive();
        assertThat(meters.get("incumbent.session.attached").gauge().value()).isOne();
        assertThat((long) meters.get("incumbent.session.term").gauge().value()).isEqualTo(term);
        assertThat(health(context))
                .contains("attached=true", "term=" + term, name + ".runs=" + runs, name + ".skips=0");
    }

    @Test
    void applicationWithoutAnInstanceIsHealthy() {
        try (var detached = new SpringApplication(LeaderOnlyTest.Application.class).run(LeaderOnlyTest.STANDBY)) {
            assertThat(health(detached)).isEqualTo("UP {attached=false, active=false}");
        }
    }

    @Test
    void secondSessionWarns() {
        try (var log = new ClientLog()) {
            Session.builder()
                    .socket(Path.of(RealInstance.shared().socket()))
                    .onStop(term -> {})
                    .attach()
                    .close();
            assertThat(log.awaitLine("only one of them will work")).contains("inject the Session");
        }
    }

    /** An expression works with the health types of both Spring Boot versions. */
    private static String health(ConfigurableApplicationContext application) {
        return String.valueOf(new SpelExpressionParser()
                .parseExpression("health()")
                .getValue(application.getBean("incumbentHealthIndicator")));
    }

    private double skips(String reason) {
        return meters.get("incumbent.method.skips")
                .tags("method", Jobs.class.getName() + ".frequent", "reason", reason)
                .functionCounter()
                .count();
    }

    private static <T> T onOtherThread(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> new Thread(task).start())
                .join();
    }
}
