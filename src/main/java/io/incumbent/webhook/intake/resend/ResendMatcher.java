package io.incumbent.webhook.intake.resend;

import io.incumbent.webhook.intake.source.Resends;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Groups identical requests into events, for a provider that resends on a known schedule. After each request that was
 * not confirmed, the provider is expected to resend it, up to a limit. The result depends only on the times of arrival
 * and the responses, so the order in which the requests were stored does not matter.
 *
 * <p>If the resends of several events interleave, assigning each request to the first event that fits can leave a later
 * resend without an event, which would duplicate it. This class therefore searches for the grouping with the fewest
 * events. It prefers a grouping in which every resend is on time. A resend can be missing because it is still in
 * another instance's buffer, or because it failed without being stored.
 */
final class ResendMatcher {
    /** The most groupings that the beam search keeps after each request. */
    private static final int MAX_BEAM_WIDTH = 256;

    /** Limits the beam width times the squared number of requests, because the search runs within a transaction. */
    private static final int SEARCH_BUDGET = 200_000;

    /** The most events that are tried for one request, starting with the one that has waited longest. */
    private static final int MAX_CHOICES = 4;

    private static final Comparator<Grouping> BEST_FIRST =
            Comparator.comparingInt(Grouping::eventCount).thenComparingLong(Grouping::deviation);

    /** @param confirmed whether a success response is known to have been sent */
    record Request(long arrivalMillis, boolean confirmed) {}

    /** An event for which another resend is expected. */
    private record OpenEvent(int number, long firstMillis, long lastMillis, int resends) {}

    /** A linked list of each request's event, latest first. Groupings share their common part. */
    private record Assignment(int event, @Nullable Assignment previous) {}

    /**
     * @param deviation the sum of the squared differences between each gap and the provider's interval
     * @param open sorted by the time of their last request, oldest first
     */
    private record Grouping(
            int eventCount,
            long deviation,
            List<OpenEvent> open,
            @Nullable Assignment assignments) {}

    private final int maxResends;
    private final long intervalMillis;
    private final long minGapMillis;
    private final long maxGapMillis;
    private final long lateGapMillis;
    private final long maxSpanMillis;

    ResendMatcher(Resends.Scheduled schedule) {
        this.maxResends = schedule.count();
        this.intervalMillis = schedule.interval().toMillis();
        this.minGapMillis = schedule.minGap().toMillis();
        this.maxGapMillis = schedule.maxGap().toMillis();
        this.lateGapMillis = schedule.lateGap().toMillis();
        this.maxSpanMillis = schedule.period().toMillis();
    }

    /**
     * Returns the event of each request. Events are numbered from 0, in the order of their first requests.
     *
     * @param requests in order of arrival
     */
    List<Integer> match(List<Request> requests) {
        var best = search(requests, /* allowMissing= */ false)
                .or(() -> search(requests, /* allowMissing= */ true))
                .orElseThrow();
        var events = new ArrayList<Integer>();
        for (var assignment = best.assignments(); assignment != null; assignment = assignment.previous()) {
            events.add(assignment.event());
        }
        return events.reversed();
    }

    /** @param allowMissing whether to keep groupings in which an expected resend has not arrived on time */
    private Optional<Grouping> search(List<Request> requests, boolean allowMissing) {
        int size = Math.max(1, requests.size());
        int width = Math.clamp(SEARCH_BUDGET / size / size, 1, MAX_BEAM_WIDTH);
        boolean greedy = width == 1; // With only one grouping kept, there are no alternatives to compare.
        var beam = List.of(new Grouping(0, 0, List.of(), null));
        for (var request : requests) {
            var candidates = new ArrayList<Grouping>();
            for (var grouping : beam) {
                if (allowMissing || !isResendMissing(grouping, request.arrivalMillis())) {
                    candidates.addAll(extend(grouping, request, greedy ? 1 : MAX_CHOICES));
                }
            }
            // Groupings that expect the same resends continue in the same way, so only the best of them is needed.
            var seen = new HashSet<List<OpenEvent>>();
            beam = candidates.stream()
                    .sorted(BEST_FIRST)
                    .filter(candidate -> greedy || seen.add(candidate.open()))
                    .limit(width)
                    .toList();
        }
        return beam.stream().findFirst();
    }

    private boolean isResendMissing(Grouping grouping, long nowMillis) {
        return grouping.open().stream().anyMatch(event -> nowMillis - event.lastMillis() > maxGapMillis);
    }

    /** Returns whether both the time for all resends and the time for one more late resend have passed. */
    private boolean hasEnded(OpenEvent event, long nowMillis) {
        return nowMillis - event.firstMillis() > maxSpanMillis && nowMillis - event.lastMillis() > lateGapMillis;
    }

    /** Returns the groupings in which the request is a resend, and the one in which it is a new event. */
    private List<Grouping> extend(Grouping grouping, Request request, int maxChoices) {
        long now = request.arrivalMillis();
        var open = new ArrayList<>(grouping.open());
        open.removeIf(event -> hasEnded(event, now));
        var extended = new ArrayList<Grouping>();
        for (int i = 0; i < Math.min(open.size(), maxChoices); i++) {
            if (now - open.get(i).lastMillis() < minGapMillis) {
                break; // It is too early for a resend of this event, and the following ones are more recent.
            }
            var remaining = new ArrayList<>(open);
            var event = remaining.remove(i);
            if (!request.confirmed() && event.resends() + 1 < maxResends) {
                remaining.add(new OpenEvent(event.number(), event.firstMillis(), now, event.resends() + 1));
            }
            long gapError = now - event.lastMillis() - intervalMillis;
            long deviation = grouping.deviation() + gapError * gapError;
            var assignments = new Assignment(event.number(), grouping.assignments());
            extended.add(new Grouping(grouping.eventCount(), deviation, remaining, assignments));
        }
        int newEvent = grouping.eventCount(); // Events are numbered from 0.
        if (!request.confirmed()) {
            open.add(new OpenEvent(newEvent, now, now, 0));
        }
        var assignments = new Assignment(newEvent, grouping.assignments());
        extended.add(new Grouping(grouping.eventCount() + 1, grouping.deviation(), open, assignments));
        return extended;
    }
}
