package io.incumbent.webhook.intake.buffer;

import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A bounded queue of signals in order of arrival, for a single consumer. An entry stays in the queue while it is being
 * written, so a failed write does not change the order.
 *
 * <p>A sender initially waits for its entry to be written. If the sender receives an error response instead, the entry
 * becomes one of the {@link RetainedEntries}, which are the only ones that count against the capacity.
 */
final class OutageBuffer<T> {

    /** There is no exponential backoff, because buffered signals are urgent and only one write runs at a time. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    /**
     * A signal in the outage buffer.
     *
     * @param key the idempotency key
     * @param digest the digest of the body. Entries with the same source, key and digest are copies of one signal.
     *     The digest is empty if the key is derived from the body. Entries without a digest never count as copies,
     *     because whether they are duplicates also depends on how far apart they arrived.
     * @param ordered whether the signal has an ordering key
     * @param bytes an upper estimate of the heap that the entry uses
     * @param age measures the time since the webhook arrived
     * @param request the data that is needed to store the signal and respond to its sender
     */
    record Entry<T>(
            UUID id,
            String source,
            String key,
            Optional<String> digest,
            boolean ordered,
            int bytes,
            Supplier<Duration> age,
            T request) {}

    private final Ticker ticker;
    private final Map<UUID, Entry<T>> entries = new LinkedHashMap<>();
    private final RetainedEntries retained;

    /** The time of the next attempt for each source whose last write failed. */
    private final Map<String, Deadline> retryTimes = new HashMap<>();

    private boolean closed;

    OutageBuffer(long capacityBytes, Ticker ticker) {
        this.retained = new RetainedEntries(capacityBytes);
        this.ticker = ticker;
    }

    /** Appends an entry. Returns false if the buffer is closed or full. */
    synchronized boolean offer(Entry<T> entry) {
        if (closed || !retained.hasRoomFor(entry)) {
            return false;
        }
        entries.put(entry.id(), entry);
        notifyAll();
        return true;
    }

    /** Marks an entry as retained, unless it has been removed. A copy of a retained entry is removed instead. */
    synchronized void retain(Entry<T> entry) {
        if (!isAwaited(entry)) {
            return;
        }
        if (retained.containsCopyOf(entry)) {
            remove(entry);
        } else {
            retained.add(entry);
        }
    }

    /** Returns whether an entry is in the buffer and its sender is still waiting for it to be written. */
    private boolean isAwaited(Entry<T> entry) {
        return contains(entry) && !retained.contains(entry);
    }

    synchronized boolean contains(Entry<T> entry) {
        return entries.containsKey(entry.id());
    }

    /** Removes an entry, and returns false if it has already been removed. */
    synchronized boolean remove(Entry<T> entry) {
        retained.remove(entry);
        notifyAll();
        return entries.remove(entry.id()) != null;
    }

    /** Removes and returns the entries that have reached the given age. */
    synchronized List<Entry<T>> removeExpired(Duration maxAge) {
        return removeIf(entry -> entry.age().get().compareTo(maxAge) >= 0);
    }

    private List<Entry<T>> removeIf(Predicate<Entry<T>> condition) {
        var matching = entries.values().stream().filter(condition).toList();
        matching.forEach(this::remove);
        return matching;
    }

    /**
     * Returns the oldest entries without removing them. Sources that are waiting to retry are skipped, so they do not
     * delay the others. If only such sources remain, blocks for up to the retry interval and returns none.
     */
    synchronized List<Entry<T>> nextBatch(int maxSize) throws InterruptedException {
        long now = ticker.nanos();
        for (var entry : entries.values()) {
            var retryTime = retryTimes.get(entry.source());
            if (retryTime == null) {
                return batchFrom(entry, maxSize);
            }
            if (retryTime.hasPassed(now)) {
                return List.of(entry); // Retry with a single entry, in case the batch was too large or it is at fault.
            }
        }
        if (!entries.isEmpty()) {
            TimeUnit.NANOSECONDS.timedWait(this, RETRY_INTERVAL.toNanos());
        }
        return List.of();
    }

    /** Several sources can share a batch, unless it has an ordering key, because the order is locked per source. */
    private List<Entry<T>> batchFrom(Entry<T> first, int maxSize) {
        var batch = new ArrayList<Entry<T>>();
        var keys = new HashSet<List<String>>();
        long bytes = 0;
        for (var entry : entries.values()) {
            if (first.ordered() ? !entry.source().equals(first.source()) : retryTimes.containsKey(entry.source())) {
                continue;
            }
            // End the batch at a repeated key. Within one batch, identical bodies would count as duplicates, no matter
            // how far apart they arrived.
            if (batch.size() == maxSize
                    || bytes >= BatchQueue.MAX_BATCH_BYTES
                    || (entry.ordered() && !first.ordered())
                    || !keys.add(List.of(entry.source(), entry.key()))) {
                break;
            }
            batch.add(entry);
            bytes += entry.bytes();
        }
        return batch;
    }

    synchronized void recordSuccess(String source) {
        retryTimes.remove(source);
    }

    /** Delays the next write for a source, and returns its entries that are not retained yet. */
    synchronized List<Entry<T>> recordFailure(String source) {
        retryTimes.put(source, Deadline.after(RETRY_INTERVAL, ticker.nanos()));
        return entries.values().stream()
                .filter(entry -> entry.source().equals(source) && isAwaited(entry))
                .toList();
    }

    /** Waits until the buffer is empty or the timeout has elapsed, closes it, and returns the remaining entries. */
    synchronized List<Entry<T>> close(Duration timeout) throws InterruptedException {
        var deadline = Deadline.after(timeout, ticker.nanos());
        while (!entries.isEmpty() && !deadline.hasPassed(ticker.nanos())) {
            TimeUnit.NANOSECONDS.timedWait(
                    this, deadline.remaining(ticker.nanos()).toNanos());
        }
        closed = true;
        return removeIf(_ -> true);
    }

    synchronized boolean isClosed() {
        return closed;
    }

    synchronized boolean isEmpty() {
        return entries.isEmpty();
    }

    synchronized int retainedCount() {
        return retained.count();
    }

    synchronized long retainedBytes() {
        return retained.bytes();
    }
}
