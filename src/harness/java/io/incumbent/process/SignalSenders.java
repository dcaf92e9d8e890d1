package io.incumbent.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Simulates webhook providers. Each signal is retried with the same idempotency key until a response is received. */
public final class SignalSenders {

    static final int THREADS = 32;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ReadinessBalancer balancer;
    private final List<PlannedSignal> signals;
    private final boolean sendToAnyInstance;
    private final boolean ordered;
    private final long intervalNanos;
    private final AtomicInteger nextIndex = new AtomicInteger();
    private final ConcurrentLinkedQueue<String> errors = new ConcurrentLinkedQueue<>();
    private final Map<Integer, SendLog> sendLogs = SendLog.empty();
    private volatile Runnable acceptedCallback = () -> {};
    private volatile boolean stopped;

    /**
     * Creates the senders.
     *
     * @param duration how long sending should take; it takes longer if no instance accepts signals for a while
     * @param sendToAnyInstance whether every instance accepts signals, rather than only the leader
     */
    public SignalSenders(
            ReadinessBalancer balancer,
            List<PlannedSignal> signals,
            Duration duration,
            boolean sendToAnyInstance,
            boolean ordered) {
        this.balancer = balancer;
        this.signals = signals;
        this.sendToAnyInstance = sendToAnyInstance;
        this.ordered = ordered;
        this.intervalNanos = duration.toNanos() / signals.size();
    }

    /** Sends all signals, and returns when each has received a response. */
    public void send() {
        long start = System.nanoTime();
        // RestAssured would be too slow for this load.
        try (var http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(REQUEST_TIMEOUT)
                        .build();
                ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            for (int i = 0; i < THREADS; i++) {
                threads.execute(() -> {
                    for (int index = nextIndex.getAndIncrement();
                            index < signals.size() && !stopped;
                            index = nextIndex.getAndIncrement()) {
                        LockSupport.parkNanos(start + index * intervalNanos - System.nanoTime());
                        send(http, signals.get(index));
                    }
                });
            }
        }
    }

    /** Registers a callback that runs on the sender's thread whenever a signal is accepted. */
    public void onAccepted(Runnable callback) {
        acceptedCallback = callback;
    }

    /** Stops sending. */
    public void stop() {
        stopped = true;
    }

    /** Returns the number of signals that are in flight or finished. */
    public int startedCount() {
        return Math.min(nextIndex.get(), signals.size());
    }

    public Map<Integer, SendLog> sendLogs() {
        return sendLogs;
    }

    /** Returns a description of each unexpected or missing response. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    private void send(HttpClient http, PlannedSignal signal) {
        var sendLog = sendLogs.computeIfAbsent(signal.number(), _ -> new SendLog());
        long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
        boolean firstAttempt = true;
        while (!stopped && System.nanoTime() < deadline) {
            var target = selectTarget(signal, firstAttempt);
            firstAttempt = false;
            sendLog.recordSent(System.nanoTime());
            if (target.isPresent() && trySend(http, target.get(), signal, sendLog)) {
                return;
            }
            LockSupport.parkNanos(
                    TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextInt(30, 150)));
        }
        if (!stopped) {
            errors.add(signal.key() + " never got a response");
        }
    }

    private Optional<InstanceProcess> selectTarget(PlannedSignal signal, boolean firstAttempt) {
        if (signal.standbyFirst() && firstAttempt) {
            return balancer.standby();
        }
        return sendToAnyInstance ? balancer.randomInstance() : balancer.readyInstance();
    }

    private boolean trySend(HttpClient http, InstanceProcess target, PlannedSignal signal, SendLog sendLog) {
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + target.httpPort() + "/signals?source=chaos"))
                .timeout(REQUEST_TIMEOUT)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", signal.key())
                .POST(BodyPublishers.ofString(signal.body(ordered)))
                .build();
        try {
            return handleResponse(http.send(request, BodyHandlers.ofString()), signal, sendLog);
        } catch (IOException e) {
            sendLog.unknown.incrementAndGet();
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private boolean handleResponse(HttpResponse<String> response, PlannedSignal signal, SendLog sendLog)
            throws IOException {
        if (response.statusCode() == 503) {
            sendLog.unknown.incrementAndGet();
            return false;
        }
        var body = response.statusCode() == 200 ? JSON.readTree(response.body()) : JSON.nullNode();
        switch (body.path("status").asText()) {
            case "accepted" -> {
                recordStored(body, sendLog, sendLog.accepted);
                acceptedCallback.run();
            }
            case "duplicate" -> recordStored(body, sendLog, sendLog.duplicates);
            case "rejected" -> sendLog.rejected.incrementAndGet();
            default ->
                errors.add("%s got response %d %s".formatted(signal.key(), response.statusCode(), response.body()));
        }
        return true;
    }

    private static void recordStored(JsonNode body, SendLog sendLog, AtomicInteger counter) {
        counter.incrementAndGet();
        sendLog.recordStored(body.path("id").asText(), System.nanoTime());
    }
}
