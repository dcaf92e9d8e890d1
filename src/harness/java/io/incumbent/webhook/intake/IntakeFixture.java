package io.incumbent.webhook.intake;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.election.FenceTimeout;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.arrival.ArrivalOrder;
import io.incumbent.webhook.intake.arrival.DatabaseClock;
import io.incumbent.webhook.intake.arrival.RecoveryDelay;
import io.incumbent.webhook.intake.resend.Confirmations;
import io.incumbent.webhook.intake.resend.RequestTable;
import io.incumbent.webhook.intake.resend.ResendFilter;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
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

/** Wires up the intake pipeline of one instance as in production, and provides helpers that send requests to it. */
final class IntakeFixture {

    final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    final AtomicInteger wakeups = new AtomicInteger();
    final IntakePipeline intake;
    final BufferFlusher flusher;
    final Confirmations confirmations;
    private final AtomicLong skippedNanos = new AtomicLong();
    private final IntakeMeters intakeMeters = new IntakeMeters(meters);
    private final SignalWriter writer;
    private final TestParser parser;

    private IntakeFixture(FencedTestLeadership leadership, Map<String, String> settings, TestParser parser) {
        this.parser = parser;
        var config = config(settings);
        var wakeup = new LocalWakeup();
        wakeup.onSignalsDue(wakeups::incrementAndGet);
        FenceTimeout fence = () -> FencedTestLeadership.DEFAULT_TIMEOUT;
        Ticker ticker = () -> System.nanoTime() + skippedNanos.get();
        var loops = new Loops(System::nanoTime, meters);
        var insert = newInsert(leadership, settings);
        var requests = new RequestTable(leadership.identity());
        confirmations = new Confirmations(leadership.connections(), requests, ticker, loops);
        var recovery = new RecoveryDelay(leadership, ticker);
        var transaction = new BatchTransaction(
                insert,
                new DatabaseClock(ticker),
                new ResendFilter(requests, confirmations),
                recovery,
                new ArrivalOrder(leadership.identity()));
        writer = new SignalWriter(
                leadership,
                leadership.connections(),
                insert,
                transaction,
                wakeup,
                intakeMeters,
                new StoredResults(new BodyMismatches(meters, System::nanoTime), config),
                System::nanoTime,
                config,
                fence);

        flusher = new BufferFlusher(
                writer,
                recovery,
                new RejectedSignals(meters, ticker, (_, _) -> {}),
                intakeMeters,
                config,
                ticker,
                loops);
        var buffered = new BufferedIntake(flusher, config, ticker);
        intake = new IntakePipeline(
                parser.parser,
                leadership,
                new SignalIds(),
                intakeMeters,
                writer,
                buffered,
                flusher,
                confirmations,
                config,
                ticker,
                loops);
    }

    static IntakeFixture of(FencedTestLeadership leadership, Map<String, String> settings) {
        return new IntakeFixture(leadership, settings, SignalRequests.parser(settings));
    }

    /**
     * Creates a fixture with named sources.
     *
     * @param sources the source settings, without the {@code incumbent.sources.} prefix
     */
    static IntakeFixture ofSources(FencedTestLeadership leadership, Map<String, String> sources) {
        return ofSources(leadership, Map.of(), sources, InstantSource.system());
    }

    static IntakeFixture ofSources(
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

    static IdempotentInsert newInsert(FencedTestLeadership leadership, Map<String, String> settings) {
        return new IdempotentInsert(leadership.identity(), new BodyKeyUses(leadership.identity(), config(settings)));
    }

    static SignalsConfig config(Map<String, String> settings) {
        var values = new HashMap<String, String>();
        settings.forEach((key, value) -> values.put("incumbent.signals." + key, value));
        return TestConfig.of(SignalsConfig.class, values);
    }

    CompletionStage<IntakeResult> submit(IntakeRequest request) {
        return intake.submit(request, parser.sourceOf(request.head()));
    }

    CompletableFuture<IntakeResult> send(String key, String body) {
        return submit(request(key, body)).toCompletableFuture();
    }

    IntakeResult sendAndWait(String key, String body) throws Exception {
        return send(key, body).get(30, TimeUnit.SECONDS);
    }

    /** Stores the signals in a single write batch and returns their results. */
    List<IntakeResult> writeBatch(List<NewSignal> signals) {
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

    /** Returns the number of requests in flight, which {@link #stop} waits for. */
    double pendingRequests() {
        return meters.get("incumbent.signals.waiting").gauge().value();
    }

    /** Advances the clock of the outage buffer. */
    void advance(Duration duration) {
        skippedNanos.addAndGet(duration.toNanos());
    }

    double outcomeCount(String outcome) {
        return meters.get("incumbent.signals.taken")
                .tag("outcome", outcome)
                .counter()
                .count();
    }

    /** Drains the pipeline, which is the first step of a shutdown. */
    void stop() {
        intake.drain();
    }

    static IntakeRequest request(String key, String body) {
        return SignalRequests.of(body.getBytes(UTF_8), Map.of("webhook-id", List.of(key)));
    }
}
