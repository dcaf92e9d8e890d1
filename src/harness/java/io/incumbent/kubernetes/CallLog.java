package io.incumbent.kubernetes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The parsed output of {@code SignalCaller}. All times are in milliseconds on the caller's clock. */
public record CallLog(List<Signal> signals, List<LeaderReport> leaderReports) {

    /**
     * A signal that was sent, with the request and response times and the result. The term is 0 if none was returned.
     */
    public record Signal(long sentAt, long receivedAt, int status, String outcome, long term) {

        public boolean accepted() {
            return outcome.equals("accepted");
        }
    }

    /** A response in which an instance reported being the leader, with the request and response times. */
    public record LeaderReport(long sentAt, long receivedAt, String instance, long term) {}

    static CallLog of(String lines) {
        var signals = new ArrayList<Signal>();
        var leaderReports = new ArrayList<LeaderReport>();
        for (var line : lines.lines().toList()) {
            var fields = line.split(" ", -1);
            if (fields[0].equals("signal") && fields.length == 6) {
                signals.add(new Signal(
                        Long.parseLong(fields[1]),
                        Long.parseLong(fields[2]),
                        Integer.parseInt(fields[3]),
                        fields[4],
                        parseTerm(fields[5])));
            } else if (fields[0].equals("leads") && fields.length == 5) {
                leaderReports.add(new LeaderReport(
                        Long.parseLong(fields[1]), Long.parseLong(fields[2]), fields[3], parseTerm(fields[4])));
            }
        }
        signals.sort(Comparator.comparingLong(Signal::receivedAt));
        leaderReports.sort(Comparator.comparingLong(LeaderReport::receivedAt));
        return new CallLog(List.copyOf(signals), List.copyOf(leaderReports));
    }

    private static long parseTerm(String field) {
        return field.matches("\\d+") ? Long.parseLong(field) : 0;
    }

    /**
     * Returns the entries that were logged after the {@code earlier} snapshot. The snapshot's last response is
     * included.
     */
    CallLog after(CallLog earlier) {
        long cutoff = earlier.signals.isEmpty()
                ? Long.MIN_VALUE
                : earlier.signals.getLast().receivedAt();
        return new CallLog(
                signals.stream().filter(signal -> signal.receivedAt() >= cutoff).toList(),
                leaderReports.stream()
                        .filter(report -> report.receivedAt() >= cutoff)
                        .toList());
    }

    public long acceptedCount() {
        return signals.stream().filter(Signal::accepted).count();
    }

    /** Counts the signals that a standby accepted, during a handover or with {@code standby-policy=store}. */
    public long countAcceptedWithoutTerm() {
        return signals.stream()
                .filter(signal -> signal.accepted() && signal.term() == 0)
                .count();
    }

    /** Counts the signals that got no response or were not accepted. */
    public long failedCount() {
        return signals.size() - acceptedCount();
    }

    /** Describes the failed signals by HTTP status, with their send times since the start of the log. */
    public List<String> describeFailures() {
        return signals.stream()
                .filter(signal -> !signal.accepted())
                .sorted(Comparator.comparingLong(Signal::sentAt))
                .collect(Collectors.groupingBy(Signal::status))
                .values()
                .stream()
                .map(failed -> "%d with %s, sent from %.1f s to %.1f s"
                        .formatted(
                                failed.size(),
                                failed.getFirst().status() == 0
                                        ? "no response"
                                        : "HTTP " + failed.getFirst().status(),
                                secondsSinceStart(failed.getFirst()),
                                secondsSinceStart(failed.getLast())))
                .toList();
    }

    private double secondsSinceStart(Signal signal) {
        return (signal.sentAt() - signals.getFirst().receivedAt()) / 1000.0;
    }

    /** Returns the highest term in which a signal was accepted, or 0 if none was. */
    long highestAcceptedTerm() {
        return signals.stream()
                .filter(Signal::accepted)
                .mapToLong(Signal::term)
                .max()
                .orElse(0);
    }

    /** Counts the signals that got status 200 but were not accepted. */
    public long countNotAcceptedWithStatus200() {
        return signals.stream()
                .filter(signal -> signal.status() == 200 && !signal.accepted())
                .count();
    }

    /** Returns the longest time between two accepted signals, in milliseconds. */
    public long longestGapMillis() {
        var accepted = signals.stream()
                .filter(Signal::accepted)
                .mapToLong(Signal::receivedAt)
                .toArray();
        long longest = 0;
        for (int i = 1; i < accepted.length; i++) {
            longest = Math.max(longest, accepted[i] - accepted[i - 1]);
        }
        return longest;
    }

    /**
     * Returns a description of the first signal that was accepted in a stale term, after another signal had been
     * accepted in a newer term. Signals that a standby stored have no term and are ignored.
     */
    public Optional<String> findStaleTermViolation() {
        for (var later : signals) {
            for (var earlier : signals) {
                if (earlier.accepted()
                        && later.accepted()
                        && earlier.receivedAt() < later.sentAt()
                        && earlier.term() > later.term()
                        && later.term() > 0) {
                    return Optional.of(earlier + " and then " + later);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Looks for evidence of split brain and describes it. Either two instances reported the same term, or one reported
     * an older term after another had reported a newer one.
     */
    public Optional<String> findSplitBrain() {
        for (var later : leaderReports) {
            for (var earlier : leaderReports) {
                boolean differentInstances = !earlier.instance().equals(later.instance());
                boolean olderAfterNewer = earlier.receivedAt() < later.sentAt() && earlier.term() > later.term();
                if (differentInstances && (earlier.term() == later.term() || olderAfterNewer)) {
                    return Optional.of(earlier + " and " + later);
                }
            }
        }
        return Optional.empty();
    }
}
