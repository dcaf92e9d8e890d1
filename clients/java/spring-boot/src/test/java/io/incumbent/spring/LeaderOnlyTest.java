package io.incumbent.spring;

import static io.incumbent.client.testing.ScriptedInstance.CLOSED;
import static io.incumbent.client.testing.ScriptedInstance.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.Session;
import io.incumbent.client.Term;
import io.incumbent.client.TermStarted;
import io.incumbent.client.TestTerm;
import io.incumbent.client.testing.ScriptedInstance;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.TextMessage;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.listener.SessionAwareMessageListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Timeout(120)
class LeaderOnlyTest {

    static final String STANDBY = "--incumbent.application.socket=target/missing.sock";

    @ImportAutoConfiguration(IncumbentAutoConfiguration.class)
    @EnableScheduling
    static class Application {}

    static class Job {

        private final BlockingQueue<Long> terms = new LinkedBlockingQueue<>();
        private final CountDownLatch mayReturn = new CountDownLatch(1);

        @LeaderOnly
        @Scheduled(fixedDelay = 10)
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

    static class BrokenJob {
        @LeaderOnly
        @Scheduled(fixedDelay = 10)
        void run() {
            throw new IllegalStateException("broken");
        }

        @LeaderOnly
        @Scheduled(cron = Scheduled.CRON_DISABLED)
        void switchedOff() {}
    }

    static class AsynchronousJob {
        @LeaderOnly
        CompletableFuture<String> run() {
            return new CompletableFuture<>();
        }
    }

    static class ElectionJobWithParameter {
        @LeaderOnly(runOnElection = true)
        void run(String input) {}
    }

    static class LossyListener {
        @LeaderOnly
        @JmsListener(destination = "orders")
        void receive(String order) {}
    }

    @Retention(RetentionPolicy.RUNTIME)
    @JmsListener(destination = "orders")
    @interface OrderListener {}

    static class ComposedListener {
        @LeaderOnly
        @OrderListener
        void receive(String order) {}
    }

    static class GenericListener implements SessionAwareMessageListener<TextMessage> {
        @Override
        @LeaderOnly
        public void onMessage(TextMessage message, jakarta.jms.Session session) {}
    }

    interface ChatMessageListener {
        void onChat();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Incoming {}

    static class ResemblesAListener implements ChatMessageListener, MessageListener {
        @Override
        @Incoming
        @LeaderOnly
        public void onChat() {}

        @Override
        public void onMessage(Message message) {}

        @LeaderOnly
        public void onMessage(TextMessage overload) {}
    }

    static class OwnSession {
        @Bean
        Session ownSession() {
            return Session.builder().alwaysActive(true).onStop(term -> {}).attach();
        }
    }

    static class Query {
        @LeaderOnly(failAfter = 2)
        void fail() {
            throw new UnsupportedOperationException();
        }

        @LeaderOnly
        Optional<Long> term() {
            return Optional.of(Term.current().number());
        }
    }

    static class SelfCaller extends Query {
        void direct() {
            term();
        }

        void reference(Executor executor) {
            executor.execute(this::term);
        }
    }

    static class LeaderOnlyCaller extends Query {
        @LeaderOnly
        void run() {
            term();
        }

        @EventListener(TermStarted.class)
        void onStart() {
            term();
        }
    }

    static class PrimitiveJob {
        @LeaderOnly
        int run() {
            return 1;
        }
    }

    @Test
    void repeatedExceptionsFailTheTerm() {
        try (var context = new SpringApplication(Application.class, Query.class).run(STANDBY);
                var test = TestTerm.open(7)) {
            var job = context.getBean(Query.class);
            var term = test.term();
            assertThatThrownBy(job::fail).isInstanceOf(UnsupportedOperationException.class);
            assertThat(term.isActive()).isTrue();
            assertThatThrownBy(job::fail).isInstanceOf(UnsupportedOperationException.class);
            assertThat(term.isActive()).isFalse();
        }
    }

    @Test
    void shutdownWaitsForScheduledMethodBeforeDetaching(@TempDir Path directory) throws Exception {
        var socket = directory.resolve("s");
        var context =
                new SpringApplication(Application.class, Job.class).run("--incumbent.application.socket=" + socket);
        try (context;
                var instance = new ScriptedInstance(socket);
                var peer = instance.accept()) {
            var job = context.getBean(Job.class);
            assertThat(job.query()).isEmpty();
            peer.grant(7);
            assertThat(job.awaitRun()).isEqualTo(7);
            assertThat(job.query()).contains("ran");

            var shutdown = CompletableFuture.runAsync(context::close);
            peer.send("RUN 7 " + PERIOD).expect("STOPPING 7").send("WAKE").stop(7);
            assertThat(shutdown).isNotDone();
            job.finishRun();
            peer.expect(CLOSED);
            shutdown.get();
        }
    }

    @Test
    void scheduledMethodThatKeepsThrowingIsReported(@TempDir Path directory) throws Exception {
        var socket = directory.resolve("s");
        var task = "TASK " + BrokenJob.class.getName() + ".run";
        try (var _ = new SpringApplication(Application.class, BrokenJob.class)
                        .run("--incumbent.application.socket=" + socket);
                var instance = new ScriptedInstance(socket);
                var peer = instance.acceptWith("failures tasks")) {
            peer.expect(task).send("OK").expect("IDLE strict").send("RUN 7 " + PERIOD);
            var requests = new ArrayList<String>();
            for (var request = peer.read(); !request.equals("FAILED 7"); request = peer.read()) {
                requests.add(request);
                peer.send(request.startsWith("TASK") ? "OK" : "RUN 7 " + PERIOD);
            }
            assertThat(requests).containsOnlyOnce(task + " failing");
        }
    }

    @Test
    void unsupportedSignatureFailsStartup() {
        assertThatThrownBy(() -> new SpringApplication(Application.class, AsynchronousJob.class).run())
                .hasStackTraceContaining("AsynchronousJob.run: it is asynchronous");
        assertThatThrownBy(() -> new SpringApplication(Application.class, PrimitiveJob.class).run())
                .hasStackTraceContaining("PrimitiveJob.run: it returns int");
        assertThatThrownBy(() -> new SpringApplication(Application.class, ElectionJobWithParameter.class).run())
                .hasStackTraceContaining("Remove its parameters");
    }

    @ParameterizedTest
    @ValueSource(classes = {LossyListener.class, ComposedListener.class, GenericListener.class})
    void annotationOnAListenerFailsStartup(Class<?> listener) {
        assertThatThrownBy(() -> new SpringApplication(Application.class, listener).run(STANDBY))
                .hasStackTraceContaining(listener.getName())
                .hasStackTraceContaining("\"Message listeners\"");
    }

    @Test
    void lookalikesOfBrokenSetupsStart() {
        new SpringApplication(Application.class, ResemblesAListener.class, LeaderOnlyCaller.class)
                .run(STANDBY)
                .close();
        new SpringApplication(Application.class, OwnSession.class).run().close();
    }

    @Test
    void missingSocketSettingFailsStartup() {
        assertThatThrownBy(() -> new SpringApplication(Application.class).run())
                .hasStackTraceContaining("INCUMBENT_APPLICATION_SOCKET");
        assertThatThrownBy(() -> new SpringApplication(Application.class, OwnSession.class, Query.class).run())
                .hasStackTraceContaining("INCUMBENT_APPLICATION_SOCKET");
    }

    @Test
    void alwaysActiveApplicationRunsMethodsImmediately() {
        try (var context = new SpringApplication(Application.class, Query.class)
                .run("--incumbent.application.always-active=true")) {
            assertThat(context.getBean(Query.class).term()).contains(0L);
        }
    }

    @Test
    void callThatBypassesTheProxyFailsStartup() {
        assertThatThrownBy(() -> new SpringApplication(Application.class, SelfCaller.class).run(STANDBY))
                .hasStackTraceContaining("direct calls term, reference calls term.");
    }
}
