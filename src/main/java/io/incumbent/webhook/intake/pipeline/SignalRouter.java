package io.incumbent.webhook.intake.pipeline;

import io.incumbent.election.Leadership;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.RejectReason;
import io.incumbent.webhook.intake.SenderConnection;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.SignalsConfig.StandbyPolicy;
import io.incumbent.webhook.intake.buffer.BufferFlusher;
import io.incumbent.webhook.intake.buffer.BufferedIntake;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import io.incumbent.webhook.intake.pipeline.AdmissionLimit.Ticket;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Rejection;
import io.incumbent.webhook.intake.resend.RequestKey;
import io.incumbent.webhook.intake.row.Fingerprint;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.Resends;
import io.incumbent.webhook.intake.write.Confirmations;
import io.incumbent.webhook.intake.write.PendingSignal;
import io.incumbent.webhook.intake.write.SignalWriter;
import io.incumbent.webhook.signal.SignalIds;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.concurrent.Executors;

/** Passes a parsed signal to the outage buffer or to the writers, and arranges for its outcome to be recorded. */
@Singleton
class SignalRouter {

    /** How long a shutdown waits for the outage buffer. This fits in the margin of the Helm chart's grace period. */
    private static final Duration FINAL_FLUSH_TIMEOUT = Duration.ofSeconds(3);

    private final Leadership leadership;
    private final SignalIds ids;
    private final BufferedIntake buffered;
    private final BufferFlusher flusher;
    private final Confirmations confirmations;
    private final RejectedSignals rejections;
    private final Ticker ticker;
    private final boolean standbyAsksForRetry;
    private final BatchQueue<PendingSignal> writeQueue;

    SignalRouter(
            Leadership leadership,
            SignalIds ids,
            SignalWriter writer,
            BufferedIntake buffered,
            BufferFlusher flusher,
            Confirmations confirmations,
            RejectedSignals rejections,
            SignalsConfig config,
            Ticker ticker,
            Loops loops) {
        this.leadership = leadership;
        this.ids = ids;
        this.buffered = buffered;
        this.flusher = flusher;
        this.confirmations = confirmations;
        this.rejections = rejections;
        this.ticker = ticker;
        this.standbyAsksForRetry = config.standbyPolicy() == StandbyPolicy.RETRY;
        // Platform threads keep making progress even if large bodies occupy all carrier threads of the virtual threads.
        var threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("intake-write-", 0).factory());
        this.writeQueue = new BatchQueue<>(
                "intake", config.writers(), config.batchSize(), PendingSignal::bodySize, writer::write, threads, loops);
        writer.completeResendsIn(writeQueue);
    }

    /** Returns whether this instance asks the source's senders to retry, because it is not the leader. */
    boolean asksForRetry(ResolvedSource source) {
        return standbyAsksForRetry && !storesAllSignals() && !source.standbyMayStore();
    }

    /**
     * Returns whether this instance stores signals as the leader does. Load balancers apply a handover with a delay, so
     * the former leader and its successor also store signals, instead of asking senders to retry.
     */
    private boolean storesAllSignals() {
        return leadership.term().isPresent() || (standbyAsksForRetry && leadership.isHandingOver());
    }

    /** Admits a request, which shares the memory for bodies with the outage buffer. */
    Ticket admit(AdmissionLimit admission, int bytes, ResolvedSource source) {
        return admission.admit(bytes, flusher.retainedBytes(), buffered.mayCover(source));
    }

    /** Queues the signal without blocking. The ticket receives the result. */
    void route(NewSignal signal, IntakeRequest request, ResolvedSource source, Ticket ticket) {
        if (!signal.standbyMayStore() && !storesAllSignals()) {
            ticket.complete(new IntakeResult.Rejected(RejectReason.NOT_LEADER));
            return;
        }
        // Only a sender without a schedule resends after a timeout of its own.
        if (signal.key().fingerprint().map(Fingerprint::resends).orElse(null)
                instanceof Resends.Unscheduled(var period)) {
            var sender = request.sender();
            sender.afterNextRead().execute(() -> {
                try {
                    enqueue(signal, request, source, ticket, abandonedFor(sender, period));
                } catch (RuntimeException | Error e) {
                    ticket.fail(e);
                }
            });
        } else {
            enqueue(signal, request, source, ticket, Duration.ZERO);
        }
    }

    /** If a pause does not explain why the request was read too late, it was delayed for an unknown time on its way. */
    private static Duration abandonedFor(SenderConnection sender, Duration retryPeriod) {
        if (sender.open().getAsBoolean()) {
            return Duration.ZERO;
        }
        var unreadFor = sender.unreadFor().get();
        return unreadFor.isPositive() ? unreadFor : retryPeriod;
    }

    private void enqueue(
            NewSignal signal, IntakeRequest request, ResolvedSource source, Ticket ticket, Duration abandonedFor) {
        boolean isBuffered = buffered.covers(signal, source);
        boolean mayBeResend = signal.key().fingerprint().isPresent();
        var row = isBuffered || mayBeResend
                ? new SignalRow(
                        ids.next(),
                        signal,
                        new SignalRow.Arrival(ticker.nanos() - ticket.elapsedNanos(), isBuffered, abandonedFor))
                : new SignalRow(ids.next(), signal);
        if (mayBeResend) {
            var connected = request.sender().open();
            confirmations.track(
                    RequestKey.of(signal),
                    () -> ticket.canSucceed() && connected.getAsBoolean(),
                    request.successSent());
        }
        boolean authenticated = request.head().authenticated().get();
        if (isBuffered) {
            buffered.add(row, ticket, authenticated);
        } else if (source.retries()) {
            writeQueue.add(new PendingSignal(row, ticket));
        } else {
            writeQueue.add(new PendingSignal(row, new OnlyAttempt(ticket, signal.source(), authenticated)));
        }
    }

    /** Makes a final, time-limited attempt to store the buffered signals and the confirmations, and drops the rest. */
    void stop() throws InterruptedException {
        var deadline = Deadline.after(FINAL_FLUSH_TIMEOUT, ticker.nanos());
        flusher.stop(FINAL_FLUSH_TIMEOUT);
        confirmations.stop(deadline);
    }

    /**
     * The write of a signal that is neither buffered nor known to be retried. It is lost only if the write fails, and
     * not already when its request times out.
     */
    private final class OnlyAttempt implements PendingSignal.Completion {
        private final Ticket ticket;
        private final String source;
        private final boolean authenticated;
        private boolean finished;

        OnlyAttempt(Ticket ticket, String source, boolean authenticated) {
            this.ticket = ticket;
            this.source = source;
            this.authenticated = authenticated;
        }

        @Override
        public void complete(IntakeResult result) {
            finished = true;
            if (result instanceof IntakeResult.Unavailable) {
                rejections.recordUnretried(Rejection.UNAVAILABLE, source, authenticated);
            }
            ticket.complete(result);
            // The HTTP layer records the rejections that it sends, so only one that follows a timeout is recorded here.
            if (!ticket.response().join().equals(result)) {
                Rejection.of(result)
                        .ifPresent(rejection -> rejections.recordUnretried(rejection, source, authenticated));
            }
        }

        @Override
        public void fail(Throwable failure) {
            if (!finished) {
                rejections.recordUnretried(Rejection.UNAVAILABLE, source, authenticated);
            }
            ticket.fail(failure);
        }

        @Override
        public boolean isDone() {
            return false; // The writer must not skip the signal after a timeout.
        }
    }
}
