package io.incumbent.process.sessions;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingLong;

import io.incumbent.process.sessions.ApplicationProcess.Event;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Checks that applications worked one after the other, that terms never decreased, and that none was shared. */
public final class WorkAudit {

    /** The time between the first and the last moment at which an application was within its deadline for a term. */
    public record Span(String application, long term, long from, long to) {

        @Override
        public String toString() {
            return application + " in term " + term + " from " + seconds(from) + " to " + seconds(to) + " s";
        }
    }

    private WorkAudit() {}

    /** Returns the spans of all applications, ordered by their start. */
    public static List<Span> spans(Collection<ApplicationProcess> applications) {
        return spansIn(applications.stream().map(ApplicationProcess::log).toList());
    }

    public static List<Span> spansIn(List<Path> logs) {
        var spans = new ArrayList<Span>();
        for (var log : logs) {
            ApplicationProcess.eventsIn(log).stream()
                    .filter(event -> event.name().equals("step") || event.name().equals("in-time"))
                    .collect(groupingBy(Event::term, summarizingLong(Event::micros)))
                    .forEach((term, times) -> spans.add(
                            new Span(String.valueOf(log.getFileName()), term, times.getMin(), times.getMax())));
        }
        spans.sort(Comparator.comparingLong(Span::from));
        return spans;
    }

    /** Compares all pairs of spans, which must be ordered by their start. */
    public static List<String> violations(List<Span> spans) {
        var violations = new ArrayList<String>();
        for (int i = 0; i < spans.size(); i++) {
            var later = spans.get(i);
            for (var earlier : spans.subList(0, i)) {
                if (later.from() <= earlier.to()) {
                    long overlap = Math.min(earlier.to(), later.to()) - later.from();
                    violations.add("overlap of " + seconds(overlap) + " s: " + earlier + ", then " + later);
                }
                if (later.term() < earlier.term()) {
                    violations.add("decreasing term: " + earlier + ", then " + later);
                } else if (later.term() == earlier.term()
                        && !later.application().equals(earlier.application())) {
                    violations.add("repeated term: " + earlier + ", then " + later);
                }
            }
        }
        return violations;
    }

    private static String seconds(long micros) {
        return String.format(Locale.ROOT, "%.3f", micros / 1e6);
    }
}
