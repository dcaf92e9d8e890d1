package io.incumbent.process.sessions;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingLong;

import io.incumbent.process.sessions.ApplicationProcess.Event;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Checks that applications worked one after the other, each under a higher term than the one before. */
public final class WorkAudit {

    /** The time between the first and the last moment at which an application was within its deadline for a term. */
    public record Span(String application, long term, long from, long to) {}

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

    public static List<String> violations(List<Span> spans) {
        var violations = new ArrayList<String>();
        for (int i = 1; i < spans.size(); i++) {
            var earlier = spans.get(i - 1);
            var later = spans.get(i);
            if (later.from() <= earlier.to()) {
                violations.add(later + " overlaps " + earlier);
            }
            if (later.term() <= earlier.term()) {
                violations.add(later + " does not have a higher term than " + earlier);
            }
        }
        return violations;
    }
}
