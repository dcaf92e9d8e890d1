package io.incumbent.process.outages;

import io.incumbent.process.sessions.ApplicationProcess;
import io.incumbent.process.sessions.WorkAudit.Span;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;

/**
 * Every run of a group's program. Unlike {@code WorkAudit}, it keeps two runs in the same term apart, so that a term
 * that resumes after a higher one is not mistaken for an overlap.
 *
 * @param runs ordered by their start, with times in microseconds since the origin
 */
record ProgramTimeline(List<Span> runs) {

    /** Reads the logs that {@link OutageGroup#SCRIPT} has written, one for each instance. */
    static ProgramTimeline of(List<Path> logs, Instant origin) {
        long originMicros = ChronoUnit.MICROS.between(Instant.EPOCH, origin);
        var runs = new ArrayList<Span>();
        for (var log : logs) {
            var latest = new HashMap<Long, Span>();
            for (var event : ApplicationProcess.eventsIn(log)) {
                long time = event.micros() - originMicros;
                var previous = latest.get(event.term());
                long from = time;
                if (previous != null && event.name().equals("started")) {
                    runs.add(previous);
                } else if (previous != null) {
                    from = previous.from();
                }
                latest.put(event.term(), new Span(String.valueOf(log.getFileName()), event.term(), from, time));
            }
            runs.addAll(latest.values());
        }
        runs.sort(Comparator.comparingLong(Span::from));
        return new ProgramTimeline(List.copyOf(runs));
    }

    /** Returns the overlaps, the terms that decreased, and the terms that two instances used. */
    List<String> violations() {
        var violations = new ArrayList<String>();
        for (int i = 0; i < runs.size(); i++) {
            var later = runs.get(i);
            for (var earlier : runs.subList(0, i)) {
                var pair = describe(earlier) + ", then " + describe(later);
                if (later.from() <= earlier.to()) {
                    long overlap = Math.min(earlier.to(), later.to()) - later.from();
                    violations.add("overlap of " + seconds(overlap) + " s: " + pair);
                }
                if (later.term() < earlier.term()) {
                    violations.add("decreasing term: " + pair);
                } else if (later.term() == earlier.term()
                        && !later.application().equals(earlier.application())) {
                    violations.add("repeated term: " + pair);
                }
            }
        }
        return violations;
    }

    private static String describe(Span run) {
        return run.application() + " in term " + run.term() + " from " + seconds(run.from()) + " to "
                + seconds(run.to()) + " s";
    }

    private static String seconds(long micros) {
        return String.format(Locale.ROOT, "%.1f", micros / 1e6);
    }

    @Override
    public String toString() {
        return String.join("; ", runs.stream().map(ProgramTimeline::describe).toList());
    }
}
