package io.incumbent.process.outages;

import io.incumbent.process.sessions.ApplicationProcess;
import io.incumbent.process.sessions.WorkAudit;
import io.incumbent.process.sessions.WorkAudit.Span;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/**
 * Every run of a group's program. Unlike {@link WorkAudit#spansIn}, it keeps two runs in the same term apart, so that
 * a term that resumes after a higher one is not mistaken for an overlap.
 *
 * @param runs ordered by their start, with times in microseconds since the origin
 */
record ProgramTimeline(List<Span> runs) {

    /** Reads the logs that {@link WorkHost#SCRIPT} has written, one for each instance. */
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

    List<String> violations() {
        return WorkAudit.violations(runs);
    }

    @Override
    public String toString() {
        return String.join("; ", runs.stream().map(Span::toString).toList());
    }
}
