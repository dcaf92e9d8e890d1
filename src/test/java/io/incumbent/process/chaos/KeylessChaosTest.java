package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.process.FaultInjector;
import io.incumbent.process.FaultInjector.InstanceFault;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.chaos.KeylessSender.Attempt;
import io.incumbent.process.chaos.KeylessSender.Content;
import io.incumbent.process.chaos.KeylessSender.Scheme;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Sends events with few distinct bodies and no idempotency key to instances with the default webhook settings, through
 * stalled commits, restarts of PostgreSQL, closed connections, and a frozen and a killed leader. Equal events are
 * interchangeable, so the test compares their number with the number of idempotency keys that the target has received.
 * It allows for the five cases in the manual, each of which it has to prove for a specific request.
 */
@Timeout(400)
@NeedsProcesses
@Extended
class KeylessChaosTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration RETRY_PERIOD = Duration.ofMinutes(5);
    private static final int SENDERS_PER_SCHEME = 2;

    /** The ambiguous cases. The first three can double an event, and the others can merge two. */
    private enum Case {
        SUCCESS_LOST_IN_TRANSIT,
        RETRIED_AFTER_THE_PERIOD,
        RETRIED_WITH_OTHER_CONTENT,
        NEVER_RETRIED,
        DIED_BEFORE_RECORDING_SUCCESS
    }

    private enum Fault {
        STALLED_COMMITS,
        POSTGRESQL_RESTART,
        FROZEN_LEADER,
        KILLED_LEADER
    }

    @AutoClose
    private final PostgresServer postgres = PostgresServer.start(Map.of("synchronous_commit", "on"));

    @AutoClose
    private final RedisServer redis = RedisServer.start();

    @AutoClose
    private final HttpReceiver target = HttpReceiver.start();

    private final SplittableRandom random = new SplittableRandom(Slice.of(1000));
    private final Queue<List<Attempt>> events = new ConcurrentLinkedQueue<>();
    private volatile List<InstanceProcess> running = List.of();

    @AutoClose
    @SuppressWarnings("NullAway.Init") // Started by the test.
    private InstanceCluster cluster;

    @Test
    void deliversEveryAcknowledgedEventOnce() throws Exception {
        target.respondWith(_ -> HttpReceiver.Reply.status(200));
        cluster = InstanceCluster.of(settings());
        var injector = new FaultInjector(cluster, _ -> {});
        refreshInstances();
        var faults = new ArrayList<>(List.of(Fault.values()));
        faults.addAll(List.of(Fault.STALLED_COMMITS, Fault.POSTGRESQL_RESTART));
        Collections.shuffle(faults, random);

        var stopped = new AtomicBoolean();
        var senders = startSenders(stopped);
        try {
            for (var fault : faults) {
                awaitMoreEvents();
                inject(fault, injector);
            }
            awaitMoreEvents();
        } finally {
            stopped.set(true);
        }
        for (var sender : senders) {
            sender.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> verify(injector.killed()));
        System.out.printf(
                "chaos: %d events, %d requests, ambiguous: %s%n",
                events.size(),
                events.stream().mapToInt(List::size).sum(),
                count(findCases(injector.killed()).values().stream().flatMap(List::stream)));
    }

    private Map<String, String> settings() {
        var settings = new HashMap<>(InstanceCluster.STALL_TOLERANT_TIMINGS);
        settings.putAll(InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis));
        settings.putAll(Map.of(
                "INCUMBENT_DISPATCH_URL",
                target.url().toString(),
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                "bearer",
                "INCUMBENT_SIGNALS_BEARER_TOKENS",
                KeylessSender.SECRET,
                "INCUMBENT_SOURCES_PAYSTACK_SCHEME",
                "paystack",
                "INCUMBENT_SOURCES_PAYSTACK_SECRET",
                KeylessSender.SECRET));
        for (var source : List.of("RETRYING", "CUSTOM")) {
            settings.put("INCUMBENT_SOURCES_" + source + "_SCHEME", "token");
            settings.put("INCUMBENT_SOURCES_" + source + "_SIGNATURE_HEADER", "Authorization");
            settings.put("INCUMBENT_SOURCES_" + source + "_SECRET", KeylessSender.SECRET);
        }
        return settings;
    }

    private List<FutureTask<Void>> startSenders(AtomicBoolean stopped) {
        var senders = new ArrayList<FutureTask<Void>>();
        for (var scheme : Scheme.values()) {
            for (int i = 0; i < SENDERS_PER_SCHEME; i++) {
                var sender = new KeylessSender(() -> running, random.split());
                var task = new FutureTask<Void>(
                        () -> {
                            while (!stopped.get()) {
                                events.add(sender.sendEvent(scheme));
                                LockSupport.parkNanos(Duration.ofMillis(100).toNanos()); // Limits the rate of events.
                            }
                        },
                        null);
                senders.add(task);
                Thread.ofVirtual().start(task);
            }
        }
        return senders;
    }

    private InstanceProcess refreshInstances() throws IOException {
        var leader = cluster.scaleAndAwaitLeader(2);
        running = cluster.instances();
        return leader;
    }

    private void awaitMoreEvents() {
        long before = acknowledged().count();
        await().atMost(TIMEOUT).until(() -> acknowledged().count() >= before + 60);
    }

    private void inject(Fault fault, FaultInjector injector) throws Exception {
        var leader = refreshInstances();
        switch (fault) {
            case STALLED_COMMITS -> {
                long timeouts = (long) unavailableResponses(leader) + 1;
                setSynchronousStandby("absent");
                await().atMost(TIMEOUT).until(() -> unavailableResponses(leader) >= timeouts);
                setSynchronousStandby("");
            }
            case POSTGRESQL_RESTART -> postgres.restart();
            case FROZEN_LEADER -> injector.inject(InstanceFault.PAUSE_LEADER);
            case KILLED_LEADER -> injector.inject(InstanceFault.KILL_LEADER);
        }
        refreshInstances();
    }

    private double unavailableResponses(InstanceProcess instance) {
        return cluster.metric(instance, "incumbent_signals_taken_total", "unavailable");
    }

    private void setSynchronousStandby(String name) {
        PostgresServer.execute(
                postgres.url(),
                "ALTER SYSTEM SET synchronous_standby_names = '" + name + "'",
                "SELECT pg_reload_conf()");
    }

    private Stream<Attempt> acknowledged() {
        return events.stream().map(List::getLast).filter(attempt -> attempt.status() == 200);
    }

    private void verify(List<InstanceProcess> killed) {
        var cases = findCases(killed);
        var acknowledged = count(acknowledged().map(Attempt::content));
        var keys = new HashMap<Content, Set<String>>();
        for (var request : target.requests()) {
            var content = new Content(
                    request.header("incumbent-source").orElseThrow(),
                    request.text(),
                    request.header("incumbent-query").orElse(""));
            keys.computeIfAbsent(content, _ -> new HashSet<>())
                    .add(request.header("idempotency-key").orElseThrow());
        }
        assertThat(cluster.rows("SELECT status FROM deliveries WHERE status <> 'COMPLETED'"))
                .isEmpty();
        acknowledged.forEach((content, events) -> {
            var found = cases.getOrDefault(content, List.of());
            int merged = Collections.frequency(found, Case.DIED_BEFORE_RECORDING_SUCCESS);
            // An event that was never retried is not acknowledged, but can be delivered.
            assertThat((long) keys.getOrDefault(content, Set.of()).size())
                    .as(
                            "deliveries of %d acknowledged events with %s, allowing for %s",
                            events, content, count(found.stream()))
                    .isBetween(events - merged, events + found.size() - merged);
        });
    }

    /** Compares what each sender saw with what the instance has recorded about the request. */
    private Map<Content, List<Case>> findCases(List<InstanceProcess> killed) {
        var recorded = Set.copyOf(cluster.rows("SELECT key FROM signal_requests"));
        var confirmed = Set.copyOf(cluster.rows("SELECT key FROM signal_requests WHERE confirmed"));
        var cases = new HashMap<Content, List<Case>>();
        for (var attempts : events) {
            Attempt next = null; // The next request of this event that was stored.
            for (var attempt : attempts.reversed()) {
                if (recorded.contains(attempt.key())) {
                    classify(attempt, confirmed.contains(attempt.key()), Optional.ofNullable(next), killed)
                            .ifPresent(found -> cases.computeIfAbsent(attempt.content(), _ -> new ArrayList<>())
                                    .add(found));
                    next = attempt;
                }
            }
        }
        return cases;
    }

    private Optional<Case> classify(
            Attempt attempt, boolean confirmed, Optional<Attempt> retry, List<InstanceProcess> killed) {
        if (attempt.status() == 200) {
            assertThat(confirmed || killed.contains(attempt.instance()))
                    .as("the success of %s is recorded", attempt)
                    .isTrue();
            return confirmed ? Optional.empty() : Optional.of(Case.DIED_BEFORE_RECORDING_SUCCESS);
        }
        if (confirmed) {
            assertThat(attempt.status())
                    .as("the response to the confirmed %s", attempt)
                    .isZero();
            return Optional.of(Case.SUCCESS_LOST_IN_TRANSIT);
        }
        if (retry.isEmpty()) {
            return Optional.of(Case.NEVER_RETRIED);
        }
        if (!retry.get().content().equals(attempt.content())) {
            return Optional.of(Case.RETRIED_WITH_OTHER_CONTENT);
        }
        boolean late = retry.get().sentNanos() - attempt.sentNanos() > RETRY_PERIOD.toNanos();
        return late ? Optional.of(Case.RETRIED_AFTER_THE_PERIOD) : Optional.empty();
    }

    private static <T> Map<T, Long> count(Stream<T> values) {
        return values.collect(Collectors.groupingBy(value -> value, Collectors.counting()));
    }
}
