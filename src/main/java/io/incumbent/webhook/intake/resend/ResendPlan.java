package io.incumbent.webhook.intake.resend;

import io.incumbent.webhook.intake.row.SignalArrival;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.Resends;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a transaction must write so that every event has a signal, without any I/O. An event is a first request
 * followed by its resends. Identical signals are interchangeable, so a signal can stand for an event whichever request
 * stored it.
 */
public final class ResendPlan {

    /**
     * An earlier request that was taken for a resend, but is needed as a signal after all.
     *
     * @param signal the ID and the time of arrival that the signal gets
     */
    public record LateSignal(RequestKey request, SignalArrival signal) {}

    private final Map<RequestKey, UUID> originals = new HashMap<>();
    private final List<SignalArrival> earlierArrivals = new ArrayList<>();
    private final List<LateSignal> lateSignals = new ArrayList<>();
    private final Map<RequestKey, Optional<Instant>> openUntil = new HashMap<>();
    private final Map<UUID, UUID> discarded;

    /** @param discarded the signal of each row that is a duplicate without being recorded, by the row's ID */
    ResendPlan(Map<UUID, UUID> discarded) {
        this.discarded = discarded;
    }

    /** Returns the signal that an incoming request repeats, or empty if the request must be inserted. */
    public Optional<UUID> originalOf(SignalRow row) {
        return row.mayBeResend()
                ? Optional.ofNullable(discarded.getOrDefault(row.id(), originals.get(RequestKey.of(row.signal()))))
                : Optional.empty();
    }

    /** Returns the signals whose time of arrival must be moved back to when their event began. */
    public List<SignalArrival> earlierArrivals() {
        return earlierArrivals;
    }

    public List<LateSignal> lateSignals() {
        return lateSignals;
    }

    /** Returns the values of {@link RecordedRequest#openUntil} that have changed. */
    Map<RequestKey, Optional<Instant>> openUntil() {
        return openUntil;
    }

    /**
     * Adds the decisions for the requests with one fingerprint.
     *
     * @param requests in order of arrival, including the incoming ones
     * @param incoming the ID that each request of this transaction gets if it is inserted
     */
    void add(Resends resends, List<RecordedRequest> requests, Map<RequestKey, UUID> incoming) {
        var events = switch (resends) {
            case Resends.Scheduled schedule -> matchSchedule(requests, schedule);
            case Resends.Unscheduled(var period) -> matchRetries(requests, period);
        };
        var signals = assignExistingSignals(requests, events);
        var newOwners = new ArrayDeque<>(chooseNewOwners(events, incoming, Collections.frequency(signals, null)));
        var inserted = newOwners.stream().map(RecordedRequest::key).collect(Collectors.toSet());
        for (int i = 0; i < events.size(); i++) {
            var began = events.get(i).getFirst().arrivedAt();
            var signal = signals.get(i);
            if (signal == null && !newOwners.isEmpty()) {
                signal = createSignal(newOwners.remove(), began, incoming);
            }
            if (signal == null) {
                continue;
            }
            if (began.isBefore(signal.time())) {
                earlierArrivals.add(new SignalArrival(signal.id(), began));
            }
            for (var request : events.get(i)) {
                // The insert recognizes a request that has a signal by its key.
                if (request.signal().isEmpty() && !inserted.contains(request.key())) {
                    originals.put(request.key(), signal.id());
                }
            }
        }
    }

    private static List<List<RecordedRequest>> matchSchedule(
            List<RecordedRequest> requests, Resends.Scheduled schedule) {
        var numbers = new ResendMatcher(schedule)
                .match(requests.stream()
                        .map(request ->
                                new ResendMatcher.Request(request.arrivedAt().toEpochMilli(), request.confirmed()))
                        .toList());
        var events = new TreeMap<Integer, List<RecordedRequest>>();
        for (int i = 0; i < requests.size(); i++) {
            events.computeIfAbsent(numbers.get(i), _ -> new ArrayList<>()).add(requests.get(i));
        }
        return List.copyOf(events.values());
    }

    /** Also closes the requests that were retried. With a schedule, a later request can still regroup them. */
    private List<List<RecordedRequest>> matchRetries(List<RecordedRequest> requests, Duration period) {
        var events = RetryMatcher.match(requests, period);
        var times = RetryMatcher.openUntil(events);
        for (var request : requests) {
            var time = Optional.ofNullable(times.get(request.key()));
            if (!time.equals(request.openUntil())) {
                openUntil.put(request.key(), time);
            }
        }
        return events;
    }

    /** Gives each signal the latest free event that began no later than it, or else the earliest free one. */
    private static List<@Nullable SignalArrival> assignExistingSignals(
            List<RecordedRequest> requests, List<List<RecordedRequest>> events) {
        var assigned = new ArrayList<@Nullable SignalArrival>(Collections.nCopies(events.size(), null));
        var begun = new ArrayDeque<Integer>();
        int next = 0;
        var signals = requests.stream()
                .flatMap(request -> request.signal().stream())
                .sorted(Comparator.comparing(SignalArrival::time))
                .limit(events.size())
                .toList();
        for (var signal : signals) {
            while (next < events.size()
                    && (begun.isEmpty()
                            || !events.get(next).getFirst().arrivedAt().isAfter(signal.time()))) {
                begun.push(next++);
            }
            assigned.set(begun.pop(), signal);
        }
        return assigned;
    }

    /**
     * Returns up to {@code count} requests that become signals, in order of arrival. Each belongs to another event that
     * has no signal. Incoming requests are preferred, because they have not been acknowledged as duplicates yet.
     */
    private static List<RecordedRequest> chooseNewOwners(
            List<List<RecordedRequest>> events, Map<RequestKey, UUID> incoming, int count) {
        Comparator<RecordedRequest> incomingFirst =
                Comparator.comparing(request -> !incoming.containsKey(request.key()));
        return events.stream()
                .filter(event ->
                        event.stream().allMatch(request -> request.signal().isEmpty()))
                .flatMap(event -> event.stream()
                        .filter(request -> incoming.containsKey(request.key())
                                || request.reservedId().isPresent())
                        .min(incomingFirst)
                        .stream())
                .sorted(incomingFirst)
                .limit(count)
                .sorted(Comparator.comparing(RecordedRequest::arrivedAt))
                .toList();
    }

    private SignalArrival createSignal(RecordedRequest owner, Instant began, Map<RequestKey, UUID> incoming) {
        var id = incoming.get(owner.key());
        if (id != null) {
            return new SignalArrival(id, owner.arrivedAt());
        }
        var signal = new SignalArrival(owner.reservedId().orElseThrow(), began);
        lateSignals.add(new LateSignal(owner.key(), signal));
        return signal;
    }
}
