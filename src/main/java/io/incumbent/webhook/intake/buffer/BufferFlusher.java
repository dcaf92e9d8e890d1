package io.incumbent.webhook.intake.buffer;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.RateLimitedLog;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.buffer.BufferedIntake.Responder;
import io.incumbent.webhook.intake.buffer.OutageBuffer.Entry;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Dropped;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Reason;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Rejection;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.PendingSignal;
import io.incumbent.webhook.intake.write.RecoveryDelay;
import io.incumbent.webhook.intake.write.SignalWriter;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jboss.logging.Logger.Level;

/**
 * Writes the signals in the outage buffer to PostgreSQL, one batch at a time, until each is stored or dropped. Every
 * attempt uses the same signal ID and idempotency key, so a write with an unknown outcome is safe to repeat.
 */
@Singleton
public class BufferFlusher {

    private static final Log LOG = Log.of(BufferFlusher.class);

    /** Request bodies may use an eighth of the heap. The buffer gets half of that, to leave room for new requests. */
    private static final int HEAP_DIVISOR = 16;

    private static final Rejection FULL = new Rejection(Reason.BUFFER_FULL, "The outage buffer is full.");
    private static final Rejection EXPIRED = new Rejection(
            Reason.BUFFER_EXPIRED, "PostgreSQL did not confirm the write within incumbent.signals.outage-buffer.");
    private static final Rejection SHUTDOWN =
            new Rejection(Reason.BUFFER_SHUTDOWN, "The instance shut down before PostgreSQL confirmed the write.");

    /** A webhook in the buffer. */
    record Request(SignalRow row, Responder responder, boolean authenticated) {}

    private final SignalWriter writer;
    private final RecoveryDelay recovery;
    private final RejectedSignals rejections;
    private final SignalsConfig config;
    private final RateLimitedLog errorLog;
    private final OutageBuffer<Request> buffer;

    /** Runs one flush at a time, for all the requests that are waiting. The values in the queue are ignored. */
    private final BatchQueue<Boolean> flushRequests;

    BufferFlusher(
            SignalWriter writer,
            RecoveryDelay recovery,
            RejectedSignals rejections,
            IntakeMeters meters,
            SignalsConfig config,
            Ticker ticker,
            Loops loops) {
        this.writer = writer;
        this.recovery = recovery;
        this.rejections = rejections;
        this.config = config;
        this.errorLog = new RateLimitedLog(LOG, ticker::nanos);
        this.buffer = new OutageBuffer<>(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR, ticker);
        var threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("intake-buffer-", 0).factory());
        this.flushRequests =
                new BatchQueue<>("intake-buffer", 1, Integer.MAX_VALUE, _ -> 0, _ -> flush(), threads, loops);
        meters.registerGauge("incumbent.signals.buffered", buffer, OutageBuffer::retainedCount);
    }

    /** Adds an entry to the buffer without blocking. */
    void add(Entry<Request> entry) {
        var responder = entry.request().responder();
        if (!buffer.offer(entry)) {
            drop(entry, buffer.isClosed() ? SHUTDOWN : FULL, new IntakeResult.Overloaded());
            return;
        }
        // The sender may get an error response before its entry is written. The entry then starts to count against the
        // buffer's capacity, and the request frees its place in the admission limit.
        var _ = responder.response().thenAccept(response -> {
            buffer.retain(entry);
            responder.complete(response);
        });
        flushRequests.add(true);
    }

    public long retainedBytes() {
        return buffer.retainedBytes();
    }

    /** Keeps flushing for up to the given time, and then drops the remaining signals. */
    public void stop(Duration timeout) throws InterruptedException {
        var remaining = buffer.close(timeout);
        if (!remaining.isEmpty()) {
            LOG.error(LogMessage.of("dropping buffered signals at shutdown").with("count", remaining.size()));
        }
        remaining.forEach(entry -> drop(entry, SHUTDOWN, new IntakeResult.Unavailable()));
    }

    private void flush() {
        try {
            buffer.removeExpired(config.outageBufferTime())
                    .forEach(entry -> drop(entry, EXPIRED, new IntakeResult.Unavailable()));
            var batch = buffer.nextBatch(config.batchSize());
            if (!batch.isEmpty()) {
                write(batch);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            if (!buffer.isEmpty()) {
                flushRequests.add(true);
            }
        }
    }

    private void write(List<Entry<Request>> batch) {
        var attempts = batch.stream()
                .map(entry -> new PendingSignal(entry.request().row(), new Attempt(entry)))
                .toList();
        writer.write(attempts); // Removes each entry from the buffer unless its attempt fails.

        var failedSources =
                batch.stream().filter(buffer::contains).map(Entry::source).collect(Collectors.toSet());
        if (failedSources.isEmpty()) {
            buffer.recordSuccess(batch.getFirst().source()); // A source that is being retried has a batch to itself.
        }
        for (var source : failedSources) {
            recovery.recordFailedWrite();
            // The senders that are still waiting get an error, but their entries stay in the buffer.
            for (var waiting : buffer.recordFailure(source)) {
                waiting.request().responder().complete(new IntakeResult.Unavailable());
            }
        }
    }

    private void finish(Entry<Request> entry, IntakeResult result) {
        var responder = entry.request().responder();
        responder.complete(result);
        // A sender receives only the first response, so this result is not sent if an error preceded it. The HTTP layer
        // records the rejections that it sends, so only an unsent rejection is recorded here.
        boolean sent = responder.response().join().equals(result);
        if (!sent) {
            Rejection.of(result).ifPresent(rejection -> recordDropped(entry, rejection));
        }
    }

    private void drop(Entry<Request> entry, Rejection rejection, IntakeResult response) {
        recordDropped(entry, rejection);
        entry.request().responder().complete(response);
    }

    private void recordDropped(Entry<Request> entry, Rejection rejection) {
        var dropped =
                new Dropped(entry.id(), entry.source(), entry.key(), entry.age().get());
        rejections.recordDropped(rejection, dropped, entry.request().authenticated());
    }

    /** One attempt to store an entry. If it fails, the entry stays in the buffer. */
    private final class Attempt implements PendingSignal.Completion {
        private final Entry<Request> entry;

        Attempt(Entry<Request> entry) {
            this.entry = entry;
        }

        @Override
        public void complete(IntakeResult result) {
            if (!(result instanceof IntakeResult.Unavailable) && buffer.remove(entry)) {
                finish(entry, result);
            }
        }

        @Override
        public void fail(Throwable failure) {
            var message = LogMessage.of("unexpected error while storing a buffered signal; retrying");
            errorLog.log(Level.ERROR, "unexpected", message.with("signal", entry.id()), failure);
        }

        @Override
        public boolean isDone() {
            return !buffer.contains(entry);
        }
    }
}
