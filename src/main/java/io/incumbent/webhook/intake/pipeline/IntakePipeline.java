package io.incumbent.webhook.intake.pipeline;

import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.RejectReason;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.parse.InvalidRequestException;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import io.incumbent.webhook.intake.parse.SignalParser;
import io.incumbent.webhook.intake.pipeline.AdmissionLimit.Ticket;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import jakarta.inject.Singleton;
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

    private final SignalParser parser;
    private final SignalRouter router;
    private final IntakeMeters meters;
    private final OverloadLosses overloadLosses;
    private final AdmissionLimit admission;
    private final BatchQueue<Runnable> parseQueue;
    private final BatchQueue<Runnable> verifyQueue;
    private final Semaphore verificationSlots;

    IntakePipeline(
            SignalParser parser,
            SignalRouter router,
            IntakeMeters meters,
            RejectedSignals rejections,
            SignalsConfig config,
            Loops loops) {
        this.parser = parser;
        this.router = router;
        this.meters = meters;
        this.overloadLosses = new OverloadLosses(parser, rejections);
        this.admission =
                new AdmissionLimit(config.maxWaiting(), Runtime.getRuntime().maxMemory() / BODY_HEAP_DIVISOR, meters);
        // Platform threads keep making progress even if large bodies occupy all carrier threads of the virtual threads.
        var threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("intake-", 0).factory());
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
        return router.asksForRetry(source)
                ? Optional.of(new IntakeResult.Rejected(RejectReason.NOT_LEADER))
                : Optional.empty();
    }

    @Override
    public CompletionStage<IntakeResult> submit(IntakeRequest request, ResolvedSource source) {
        int bytes = request.body().bytes().length;
        boolean isSmall = bytes <= MAX_INLINE_PARSE_BYTES;
        meters.recordBodySize(bytes);
        var ticket = router.admit(admission, bytes, source);
        if (ticket.isDone()) { // A request that is not admitted gets a ticket that already has its response.
            rejectAsOverloaded(request, source, ticket);
        } else if (source.isExpensiveToVerify()) {
            queueVerification(request, source, ticket, isSmall ? verifyQueue : parseQueue);
        } else if (isSmall) {
            process(request, source, ticket);
        } else {
            parseQueue.add(() -> processUnlessTimedOut(request, source, ticket));
        }
        return ticket.response();
    }

    private void rejectAsOverloaded(IntakeRequest request, ResolvedSource source, Ticket ticket) {
        boolean isSmall = request.body().bytes().length <= MAX_INLINE_PARSE_BYTES;
        overloadLosses.record(request, source, (isSmall ? verifyQueue : parseQueue)::add);
        ticket.complete(new IntakeResult.Overloaded());
    }

    private void queueVerification(
            IntakeRequest request, ResolvedSource source, Ticket ticket, BatchQueue<Runnable> queue) {
        if (!verificationSlots.tryAcquire()) {
            rejectAsOverloaded(request, source, ticket);
            return;
        }
        queue.add(() -> {
            verificationSlots.release();
            processUnlessTimedOut(request, source, ticket);
        });
    }

    /** Skips a request that timed out in a queue, if its sender will retry and the policy is not to store it anyway. */
    private void processUnlessTimedOut(IntakeRequest request, ResolvedSource source, Ticket ticket) {
        if (ticket.isDone() && source.retries() && !source.standbyMayStore()) {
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
                router.route(parser.parse(request, source), request, source, ticket);
            }
        } catch (InvalidRequestException e) {
            ticket.complete(e.result());
        } catch (RuntimeException | Error e) {
            ticket.fail(e);
        }
    }

    /** Blocks until every request in progress has a response. */
    public void drain() {
        admission.whenAllResponded().join();
    }

    /** Makes a final, time-limited attempt to store the buffered signals and the confirmations, and drops the rest. */
    public void stop() throws InterruptedException {
        router.stop();
    }
}
