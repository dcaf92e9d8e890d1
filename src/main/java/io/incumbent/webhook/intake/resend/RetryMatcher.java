package io.incumbent.webhook.intake.resend;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Groups identical requests into events, for a sender that may retry at any time. Each unconfirmed request accounts for
 * one later request within the period. The result does not depend on the order in which the requests were stored.
 */
final class RetryMatcher {

    /** Bounds the work for a sender that never waits for its responses. No real sender retries this often. */
    static final int MAX_REQUESTS_PER_EVENT = 1000;

    private RetryMatcher() {}

    /**
     * Returns the requests of each event, in the order in which the events began.
     *
     * @param requests in order of arrival
     */
    static List<List<RecordedRequest>> match(List<RecordedRequest> requests, Duration period) {
        var events = new ArrayList<List<RecordedRequest>>();
        var open = new ArrayList<List<RecordedRequest>>(); // The event that has waited longest for a retry is first.
        for (var request : requests) {
            var earliest = request.arrivedAt().minus(period);
            open.removeIf(event -> event.getLast().arrivedAt().isBefore(earliest));
            int index = 0;
            while (index < open.size() && !mayJoin(request, open.get(index))) {
                index++;
            }
            List<RecordedRequest> event = index < open.size() ? open.remove(index) : new ArrayList<>();
            if (event.isEmpty()) {
                events.add(event);
            }
            event.add(request);
            if (!request.confirmed() && event.size() < MAX_REQUESTS_PER_EVENT) {
                open.add(event);
            }
        }
        return events;
    }

    /** Two requests that became signals were found to be separate events, so each of them accounts for a retry. */
    private static boolean mayJoin(RecordedRequest request, List<RecordedRequest> event) {
        return request.signal().isEmpty()
                || event.stream().allMatch(member -> member.signal().isEmpty());
    }

    /** Returns when each request of an event stopped accounting for a retry. A request that still does is omitted. */
    static Map<RequestKey, Instant> openUntil(List<List<RecordedRequest>> events) {
        var times = new HashMap<RequestKey, Instant>();
        for (var event : events) {
            for (int i = 1; i < event.size(); i++) {
                times.put(event.get(i - 1).key(), event.get(i).arrivedAt());
            }
            if (event.size() == MAX_REQUESTS_PER_EVENT) {
                times.put(event.getLast().key(), event.getLast().arrivedAt());
            }
        }
        return times;
    }
}
