package io.incumbent.proxy;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Holds the waiting requests, and releases them gradually. A burst would overflow the listen backlog of a small server,
 * whose kernel would then stall or reset connections that already carry a request. The <em>window</em> therefore limits
 * how many released requests are in progress. It grows over time, and starts over whenever a request has to wait.
 */
final class WaitQueue<T> {

    /** Fits the default backlog of Python's servers, which is 5. */
    private static final int INITIAL_WINDOW = 4;

    /** The window keeps doubling, because an application with slow responses needs more concurrency. */
    private static final Duration DOUBLING_TIME = Duration.ofMillis(500);

    private static final int MAX_DOUBLINGS = 16;

    private final LinkedHashSet<T> waiting = new LinkedHashSet<>();
    private final Set<T> released = new HashSet<>();

    /** When the window began to grow, or empty if the next release starts a new window. */
    private OptionalLong releasingSince = OptionalLong.empty();

    /** Adds a request. A request that was released but could not be sent returns to the front of the queue. */
    void add(T request) {
        releasingSince = OptionalLong.empty();
        if (released.remove(request)) {
            waiting.addFirst(request);
        } else {
            waiting.add(request);
        }
    }

    /** Forgets a request, and returns whether another one can be released in its place. */
    boolean remove(T request) {
        waiting.remove(request);
        return released.remove(request) && !waiting.isEmpty();
    }

    /** Removes and returns the requests that may be sent now. */
    List<T> release(long now) {
        if (releasingSince.isEmpty()) {
            releasingSince = OptionalLong.of(now);
            released.clear();
        }
        long elapsed = now - releasingSince.getAsLong();
        int doublings = Math.clamp(elapsed / DOUBLING_TIME.toNanos(), 0, MAX_DOUBLINGS);
        int window = INITIAL_WINDOW << doublings;
        var next = waiting.stream().limit(Math.max(0, window - released.size())).toList();
        next.forEach(waiting::remove);
        released.addAll(next);
        return next;
    }

    List<T> waiting() {
        return List.copyOf(waiting);
    }

    int size() {
        return waiting.size();
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}
