package io.incumbent.process;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The responses that senders received for one signal, across all attempts. */
public final class SendLog {

    /** The signal IDs that the responses contained. */
    public final Set<String> ids = ConcurrentHashMap.newKeySet();

    public final AtomicInteger accepted = new AtomicInteger();
    public final AtomicInteger duplicates = new AtomicInteger();
    public final AtomicInteger rejected = new AtomicInteger();
    /** The number of requests with an unknown outcome, because they got an error or no response. */
    public final AtomicInteger unknown = new AtomicInteger();

    private volatile long firstSentAt = Long.MAX_VALUE;
    private volatile long firstConfirmedAt = Long.MAX_VALUE;

    public synchronized void recordSent(long now) {
        firstSentAt = Math.min(firstSentAt, now);
    }

    public synchronized void recordStored(String id, long now) {
        ids.add(id);
        firstConfirmedAt = Math.min(firstConfirmedAt, now);
    }

    /** Returns whether any response confirmed that the signal is stored. */
    boolean isStored() {
        return accepted.get() + duplicates.get() > 0;
    }

    /** Returns whether the signal is definitely not stored. */
    boolean isRejected() {
        return !isStored() && unknown.get() == 0;
    }

    /** Returns whether this signal was confirmed as stored before {@code other} was first sent. */
    boolean wasStoredBefore(SendLog other) {
        return firstConfirmedAt < other.firstSentAt;
    }

    public static Map<Integer, SendLog> empty() {
        return new ConcurrentSkipListMap<>();
    }
}
