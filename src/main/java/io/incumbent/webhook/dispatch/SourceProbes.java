package io.incumbent.webhook.dispatch;

import static java.util.stream.Collectors.groupingBy;

import io.incumbent.platform.time.Deadline;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when the sources that cannot wait for an open circuit breaker probe their target. They use only their own
 * signals, so the target's other sources spend no additional attempts. Not thread-safe.
 */
final class SourceProbes {

    /** The sources that have the same interval, and thus share their probes. */
    private static final class Timer {
        private final SourceSelection sources;
        private final Duration interval;
        private Deadline next;

        Timer(List<String> sources, Duration interval, long now) {
            this.sources = SourceSelection.of(sources);
            this.interval = interval;
            this.next = new Deadline(now);
        }
    }

    private final List<Timer> timers = new ArrayList<>();

    /** @param intervals the time between two rounds of probes, by source */
    SourceProbes(Map<String, Duration> intervals, long now) {
        intervals.keySet().stream()
                .collect(groupingBy(intervals::get))
                .forEach((interval, sources) -> timers.add(new Timer(sources, interval, now)));
    }

    /** Returns the sources whose probes are due, and starts their next interval. */
    List<SourceSelection> takeDue(long now) {
        var due = new ArrayList<SourceSelection>();
        for (var timer : timers) {
            if (timer.next.hasPassed(now)) {
                timer.next = Deadline.after(timer.interval, now);
                due.add(timer.sources);
            }
        }
        return due;
    }

    /** Returns the time until the next probes are due, or empty if no source has its own. */
    Optional<Duration> timeUntilDue(long now) {
        return timers.stream().map(timer -> timer.next.remaining(now)).min(Comparator.naturalOrder());
    }
}
