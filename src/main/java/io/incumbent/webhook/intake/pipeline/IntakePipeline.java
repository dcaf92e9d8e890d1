package io.incumbent.webhook.intake.pipeline;

import io.incumbent.election.Leadership;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.RejectReason;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.SignalsConfig.StandbyPolicy;
import io.incumbent.webhook.intake.buffer.BufferFlusher;
import io.incumbent.webhook.intake.buffer.BufferedIntake;
import io.incumbent.webhook.intake.parse.InvalidRequestException;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import io.incumbent.webhook.intake.parse.SignalParser;
import io.incumbent.webhook.intake.pipeline.AdmissionLimit.Ticket;
import io.incumbent.webhook.intake.resend.Confirmations;
import io.incumbent.webhook.intake.resend.RequestTable;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.PendingSignal;
import io.incumbent.webhook.intake.write.SignalWriter;
import io.incumbent.webhook.signal.SignalIds;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Runs a webhook request through the steps of intake: admission control, parsing, an in-memory leadership check,
 * batching, and the fenced write.
 */
@Singleton
public class IntakePipeline implements Intake {

    /**
     * The largest body that is parsed on the event loop. Larger bodies are parsed on a few dedicated threads. On the
     * event loops they would delay Redis responses, and on virtual threads they would compete for CPU with the calls
     * that renew leadership.
     */
    private static final int MAX_INLINE_PARSE_BYTES = 4 * 1024;

    /**
     * The heap to allow per parser thread, as a multiple of the maximum body size. A parsed body is many times larger
     * than the raw one.
     */
    private static final int HEAP_BYTES_PER_PARSED_BYTE = 32;

    /** The bodies of the requests in progress may use at most one eighth of the heap. */
    private static final int BODY_HEAP_DIVISOR = 8;

    /**
     * The maximum number of requests that may wait for a public-key verification, which takes about a millisecond.
     * Anyone can send such requests, so they are also limited to a quarter of the admission limit.
     */
    private static final int MAX_PENDING_VERIFICATIONS = 512;

    /** How long a shutdown waits for the outage buffer. This fits in the margin of the Helm chart's grace period. */
    private static final Duration FINAL_FLUSH_TIMEOUT = Duration.ofSeconds(3);

    private final SignalParser parser;
    private final Leadership leadership;
    private final SignalIds ids;
    private final IntakeMeters meters;
    private final BufferedIntake buffered;
    private final BufferFlusher flusher;
    private final Confirmations confirmations;
    private final Ticker ticker;
    private final boolean standbyAsksForRetry;
    private final AdmissionLimit admission;
    private final BatchQueue<PendingSignal> writeQueue;
    private final BatchQueue<Runnable> parseQueue;
    private final BatchQueue<Runnable> verifyQueue;
    private final Semaphore verificationSlots;

    IntakePipeline(
            SignalParser parser,
            Leadership leadership,
            SignalIds ids,
            IntakeMeters meters,
            SignalWriter writer,
            BufferedIntake buffered,
            BufferFlusher flusher,
            Confirmations confirmations,
            SignalsConfig config,
            Ticker ticker,
            Loops loops) {
        this.parser = parser;
        this.leadership = leadership;
        this.ids = ids;
        this.meters = meters;
        this.buffered = buffered;
        this.flusher = flusher;
        this.confirmations = confirmations;
        this.ticker = ticker;
        this.standbyAsksForRetry = config.standbyPolicy() == StandbyPolicy.RETRY;
        this.admission =
                new AdmissionLimit(config.maxWaiting(), Runtime.getRuntime().maxMemory() / BODY_HEAP_DIVISOR, meters);
        // Platform threads keep making progress even if large bodies occupy all carrier threads of the virtual threads.
        var threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("intake-", 0).factory());
        this.writeQueue = new BatchQueue<>(
                "intake", config.writers(), config.batchSize(), PendingSignal::bodySize, writer::write, threads, loops);
        int parserThreads = parserThreadCount(config.maxBodyBytes());
        this.parseQueue = taskQueue("intake-parse", parserThreads, threads, loops);
        // A separate queue keeps a flood of forged signatures from delaying the large bodies of other sources.
        this.verifyQueue = taskQueue("intake-verify", parserThreads, threads, loops);
        this.verificationSlots = new Semaphore(Math.clamp(config.maxWaiting() / 4, 1, MAX_PENDING_VERIFICATIONS));
        meters.registerGauge("incumbent.signals.waiting", admission, AdmissionLimit::requestsInProgress);
    }

    private static BatchQueue<Runnable> taskQueue(String name, int workers, Executor threads, Loops loops) {
        return new BatchQueue<>(
                name, workers, /* maxBatchSize= */ 1, _ -> 0, tasks -> tasks.forEach(Runnable::run), threads, loops);
    }

    private static int parserThreadCount(long maxBodyBytes) {
        var runtime = Runtime.getRuntime();
        long bodiesInHeap = runtime.maxMemory() / HEAP_BYTES_PER_PARSED_BYTE / Math.max(1, maxBodyBytes);
        return Math.clamp(bodiesInHeap, 1, Math.max(1, runtime.availableProcessors() / 2));
    }

    @Override
    public Optional<IntakeResult> rejectEarly(IntakeRequest.Head head, ResolvedSource source) {
        var rejection = findRejection(head, source);
        rejection.ifPresent(meters::recordOutcome);
        return rejection;
    }

    private Optional<IntakeResult> findRejection(IntakeRequest.Head head, ResolvedSource source) {
        try {
            parser.checkHead(head, source);
        } catch (InvalidRequestException e) {
            return Optional.of(e.result());
        }
        boolean mustRetry = standbyAsksForRetry && !storesAllSignals() && !source.standbyMayStore();
        return mustRetry ? Optional.of(new IntakeResult.Rejected(RejectReason.NOT_LEADER)) : Optional.empty();
    }

    /**
     * Returns whether this instance stores signals as the leader does. Load balancers apply a handover with a delay, so
     * the former leader and its successor also store signals, instead of asking senders to retry.
     */
    private boolean storesAllSignals() {
        return leadership.term().isPresent() || (standbyAsksForRetry && leadership.isHandingOver());
    }

    @Override
    public CompletionStage<IntakeResult> submit(IntakeRequest request, ResolvedSource source) {
        int bytes = request.body().bytes().length;
        boolean isSmall = bytes <= MAX_INLINE_PARSE_BYTES;
        meters.recordBodySize(bytes);
        var ticket = admission.admit(bytes, flusher.retainedBytes(), buffered.covers(source));
        if (ticket.isDone()) { // A request that is not admitted gets a ticket that already has its response.
            ticket.complete(new IntakeResult.Overloaded());
        } else if (source.isExpensiveToVerify()) {
            queueVerification(request, source, ticket, isSmall ? verifyQueue : parseQueue);
        } else if (isSmall) {
            process(request, source, ticket);
        } else {
            parseQueue.add(() -> processUnlessTimedOut(request, source, ticket));
        }
        return ticket.response();
    }

    private void queueVerification(
            IntakeRequest request, ResolvedSource source, Ticket ticket, BatchQueue<Runnable> queue) {
        if (!verificationSlots.tryAcquire()) {
            ticket.complete(new IntakeResult.Overloaded());
            return;
        }
        queue.add(() -> {
            verificationSlots.release();
            processUnlessTimedOut(request, source, ticket);
        });
    }

    /**
     * Skips a request that timed out in a queue, because its sender will retry. A source whose signals a standby may
     * store is the exception: its sender might never retry, so the request is still processed.
     */
    private void processUnlessTimedOut(IntakeRequest request, ResolvedSource source, Ticket ticket) {
        if (ticket.isDone() && !source.standbyMayStore()) {
            ticket.complete(new IntakeResult.Unavailable()); // The response has been sent; this frees the ticket.
        } else {
            process(request, source, ticket);
        }
    }

    /** Replies to a verification challenge, or parses the request and queues its signal. */
    private void process(IntakeRequest request, ResolvedSource source, Ticket ticket) {
        try {
            var challenge = parser.replyToChallenge(request, source);
            if (challenge.isPresent()) {
                ticket.complete(challenge.get());
            } else {
                queueSignal(parser.parse(request, source), request, source, ticket);
            }
        } catch (InvalidRequestException e) {
            ticket.complete(e.result());
        } catch (RuntimeException | Error e) {
            ticket.fail(e);
        }
    }

    private void queueSignal(NewSignal signal, IntakeRequest request, ResolvedSource source, Ticket ticket) {
        // If a provider resends a request without a stable key, the resend can be recognized only by its timing and by
        // whether the earlier request got a success response. Both are therefore recorded.
        boolean mayBeResend = signal.key().resends().isPresent();
        if (mayBeResend) {
            var key = RequestTable.RequestKey.of(signal);
            var _ = request.successSent().thenRun(() -> confirmations.add(key));
        }
        if (buffered.covers(source)) {
            var authenticated = request.head().authenticated();
            buffered.add(ids.next(), signal, arrivalNanos(ticket), ticket, authenticated.get());
        } else if (signal.standbyMayStore() || storesAllSignals()) {
            var row = mayBeResend
                    ? new SignalRow(
                            ids.next(), signal, new SignalRow.Arrival(arrivalNanos(ticket), /* buffered= */ false))
                    : new SignalRow(ids.next(), signal);
            writeQueue.add(new PendingSignal(row, ticket));
        } else {
            ticket.complete(new IntakeResult.Rejected(RejectReason.NOT_LEADER));
        }
    }

    private long arrivalNanos(Ticket ticket) {
        return ticker.nanos() - ticket.elapsedNanos();
    }

    /** Blocks until every request in progress has a response. */
    public void drain() {
        admission.whenAllResponded().join();
    }

    /** Makes a final, time-limited attempt to store the buffered signals and the confirmations, and drops the rest. */
    public void stop() throws InterruptedException {
        var deadline = Deadline.after(FINAL_FLUSH_TIMEOUT, ticker.nanos());
        flusher.stop(FINAL_FLUSH_TIMEOUT);
        confirmations.stop(deadline);
    }
}
