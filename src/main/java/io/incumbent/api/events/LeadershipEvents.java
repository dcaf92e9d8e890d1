package io.incumbent.api.events;

import io.incumbent.api.status.StatusJson;
import io.incumbent.election.Leadership;
import io.incumbent.election.loop.LeadershipNotifier;
import io.vertx.core.buffer.Buffer;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Assigns sequence numbers to leadership changes and retains the most recent ones. This class is thread-safe. */
@Singleton
class LeadershipEvents {

    /** The number of events to keep. A client that has missed more receives only the current state. */
    static final int MAX_RECENT_EVENTS = 256;

    private final Leadership leadership;
    private final String processId = HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile List<LeadershipEvent> recent = List.of();

    LeadershipEvents(Leadership leadership, LeadershipNotifier notifier) {
        this.leadership = leadership;
        notifier.subscribe(this::recordIfChanged);
    }

    /** Registers a listener, which runs on the thread that observed a change and must not block. */
    void subscribe(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Records the current state if it has changed. The state is read under the lock, so that an older state is never
     * recorded after a newer one.
     */
    private synchronized void recordIfChanged() {
        var state = leadership.state();
        var previous = recent;
        if (!previous.isEmpty() && previous.getLast().matches(state)) {
            return;
        }
        long number = previous.isEmpty() ? 1 : previous.getLast().number() + 1;
        var updated = new ArrayList<>(previous);
        updated.add(new LeadershipEvent(number, state, Instant.now()));
        if (updated.size() > MAX_RECENT_EVENTS) {
            updated.removeFirst();
        }
        recent = List.copyOf(updated);
        listeners.forEach(Runnable::run);
    }

    /**
     * Checks for a change and returns the recent events, oldest first. The list is never empty, and its last element is
     * the current state.
     */
    List<LeadershipEvent> refresh() {
        recordIfChanged();
        return recent;
    }

    /** Returns the recent events like {@link #refresh}, but without checking for a change. */
    List<LeadershipEvent> recent() {
        return recent;
    }

    /**
     * Returns the number of the event after which a client's stream should resume. If the client's last event is
     * unknown, or is already the latest, the stream starts with the current state.
     *
     * @param lastEventId the Last-Event-ID header, which may come from another process and have any value
     */
    long resumePosition(Optional<String> lastEventId, List<LeadershipEvent> events) {
        long current = events.getLast().number();
        return lastEventId
                .filter(id -> id.startsWith(processId + "-"))
                .flatMap(id -> parseNumber(id.substring(processId.length() + 1)))
                .filter(number -> number >= events.getFirst().number() - 1 && number < current)
                .orElse(current - 1);
    }

    private static Optional<Long> parseNumber(String text) {
        try {
            return Optional.of(Long.parseLong(text));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /**
     * Encodes the event as a server-sent event (WHATWG HTML, section 9.2). The event ID starts with a random process
     * ID, so a client that reconnects to another process does not resume at the wrong event.
     */
    Buffer encode(LeadershipEvent event, boolean detailed) {
        return Buffer.buffer("id: " + processId + "-" + event.number() + "\n" + encodeData(event, detailed));
    }

    /**
     * Returns an event that repeats the current state with a new validity period, or empty if this instance is not the
     * leader. The event has no ID, because it is not a change.
     */
    Optional<Buffer> trustEvent(boolean detailed) {
        var latest = recent.getLast();
        return latest.state().term().isPresent()
                ? Optional.of(Buffer.buffer("event: trust\n" + encodeData(latest, detailed)))
                : Optional.empty();
    }

    /**
     * Encodes the data line of an event. The validity period is computed now, because the event may be sent long after
     * it was observed. The wall clock is read before the state, so that the client never overestimates the expiry time.
     */
    private String encodeData(LeadershipEvent event, boolean detailed) {
        var asOf = Instant.now();
        var trustedFor = Duration.ZERO;
        if (event.state().term().isPresent()) {
            var current = leadership.recordAndGetState();
            if (current.term().equals(event.state().term())) {
                trustedFor = current.trustedFor();
            }
        }
        return "data: " + StatusJson.encode(event.toJson(asOf, trustedFor, detailed)) + "\n\n";
    }
}
