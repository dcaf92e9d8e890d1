package io.incumbent.webhook.intake.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.buffer.BufferFlusher;
import io.incumbent.webhook.intake.buffer.TestBuffers;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.parse.TestParser;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.intake.write.Confirmations;
import io.incumbent.webhook.intake.write.PendingSignal;
import io.incumbent.webhook.intake.write.RecoveryDelay;
import io.incumbent.webhook.intake.write.SignalWriter;
import io.incumbent.webhook.intake.write.TestWriters;
import io.incumbent.webhook.signal.LocalWakeup;
import io.incumbent.webhook.signal.SignalIds;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Wires up the intake pipeline of one instance as in production, and provides helpers that send requests to it. */
public final class IntakeFixture {

    public final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    public final AtomicInteger wakeups = new AtomicInteger();
    public final IntakePipeline intake;
    public final BufferFlusher flusher;
    public final Confirmations confirmations;
    private final AtomicLong skippedNanos = new AtomicLong();
    private final IntakeMeters intakeMeters = new IntakeMeters(meters);
    private final SignalWriter writer;
    private final TestParser parser;

    private IntakeFixture(FencedTestLeadership leadership, Map<String, String> settings, TestParser parser) {
        this.parser = parser;
        var config = config(settings);
        var wakeup = new LocalWakeup();
        wakeup.onSignalsDue(wakeups::incrementAndGet);
        Ticker ticker = () -> System.nanoTime() + skippedNanos.get();
        var loops = new Loops(System::nanoTime, meters);
        var recovery = new RecoveryDelay(leadership, ticker);
        var writers = TestWriters.newWriters(leadership, config, recovery, wakeup, intakeMeters, meters, ticker, loops);
        writer = writers.signals();
        confirmations = writers.confirmations();
        var rejections = new RejectedSignals(meters, ticker, (_, _, _) -> {});
        flusher = TestBuffers.newFlusher(writer, recovery, rejections, intakeMeters, config, ticker, loops);
        var buffered = TestBuffers.newIntake(flusher, config, ticker);
        var router = new SignalRouter(
                leadership,
                new SignalIds(),
                writer,
                buffered,
                flusher,
                confirmations,
                rejections,
                config,
                ticker,
                loops);
        intake = new IntakePipeline(parser.parser, router, intakeMeters, rejections, config, loops);
    }

    public static IntakeFixture of(FencedTestLeadership leadership, Map<String, String> settings) {
        return new IntakeFixture(leadership, settings, SignalRequests.parser(settings));
    }

    /**
     * Creates a fixture with named sources.
     *
     * @param sources the source settings, without the {@code incumbent.sources.} prefix
     */
    public static IntakeFixture ofSources(FencedTestLeadership leadership, Map<String, String> sources) {
        return ofSources(leadership, Map.of(), sources, InstantSource.system());
    }

    public static IntakeFixture ofSources(
            FencedTestLeadership leadership,
            Map<String, String> settings,
            Map<String, String> sources,
            InstantSource clock) {
        var values = new HashMap<String, String>();
        sources.forEach((key, value) -> values.put("incumbent.sources." + key, value));
        var configuredSources = Source.all(TestConfig.of(SourcesConfig.class, values));
        return new IntakeFixture(
                leadership, settings, new TestParser(config(settings), configuredSources, false, clock));
    }

    public static SignalsConfig config(Map<String, String> settings) {
        var values = new HashMap<String, String>();
        settings.forEach((key, value) -> values.put("incumbent.signals." + key, value));
        return TestConfig.of(SignalsConfig.class, values);
    }

    public CompletionStage<IntakeResult> submit(IntakeRequest request) {
        return intake.submit(request, parser.sourceOf(request.head()));
    }

    public CompletableFuture<IntakeResult> send(String key, String body) {
        return submit(request(key, body)).toCompletableFuture();
    }

    public IntakeResult sendAndWait(String key, String body) throws Exception {
        return send(key, body).get(30, TimeUnit.SECONDS);
    }

    /** Stores the signals in a single write batch and returns their results. */
    public List<IntakeResult> writeBatch(List<NewSignal> signals) {
        var admission = new AdmissionLimit(signals.size(), Long.MAX_VALUE, intakeMeters);
        var ids = new SignalIds();
        var batch = signals.stream()
                .map(signal -> new PendingSignal(new SignalRow(ids.next(), signal), admission.admit(0, 0, false)))
                .toList();
        writer.write(batch);
        return batch.stream()
                .map(pending -> ((AdmissionLimit.Ticket) pending.completion())
                        .response()
                        .join())
                .toList();
    }

    /** Like {@link #writeBatch}, but returns the results of the write even if a request would have timed out. */
    public List<IntakeResult> writeWithoutTimeout(List<NewSignal> signals) {
        var ids = new SignalIds();
        var arrival = new SignalRow.Arrival(System.nanoTime(), /* buffered= */ false, Duration.ZERO);
        var results = signals.stream().map(_ -> new WriteResult()).toList();
        writer.write(IntStream.range(0, signals.size())
                .mapToObj(i -> new PendingSignal(new SignalRow(ids.next(), signals.get(i), arrival), results.get(i)))
                .toList());
        return results.stream().map(result -> result.future.join()).toList();
    }

    private static final class WriteResult implements PendingSignal.Completion {
        private final CompletableFuture<IntakeResult> future = new CompletableFuture<>();

        @Override
        public void complete(IntakeResult result) {
            future.complete(result);
        }

        @Override
        public void fail(Throwable failure) {
            future.completeExceptionally(failure);
        }

        @Override
        public boolean isDone() {
            return future.isDone();
        }
    }

    /** Returns the number of requests in flight, which {@link #stop} waits for. */
    public double pendingRequests() {
        return meters.get("incumbent.signals.waiting").gauge().value();
    }

    /** Advances the clock of the outage buffer. */
    public void advance(Duration duration) {
        skippedNanos.addAndGet(duration.toNanos());
    }

    public double outcomeCount(String outcome) {
        return meters.get("incumbent.signals.taken")
                .tag("outcome", outcome)
                .counter()
                .count();
    }

    /** Drains the pipeline, which is the first step of a shutdown. */
    public void stop() {
        intake.drain();
    }

    public static IntakeRequest request(String key, String body) {
        return SignalRequests.of(body.getBytes(UTF_8), Map.of("webhook-id", List.of(key)));
    }
}
