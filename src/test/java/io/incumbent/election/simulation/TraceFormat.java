package io.incumbent.election.simulation;

import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Shortens the {@code toString()} output of records for the trace. Times become relative to now, and empty wrappers are
 * removed.
 */
final class TraceFormat {

    private static final Pattern RECORD = Pattern.compile("LeaderRecord\\[bid=([^,]+), term=(\\d+), hostname=[^]]*]");
    private static final Pattern DEADLINE = Pattern.compile("Deadline\\[nanos=(-?\\d+)]");
    private static final Pattern SENT_AT = Pattern.compile("sentAt=(-?\\d+)");
    private static final Pattern DURATION = Pattern.compile("PT([\\d.]+)S");
    private static final Pattern OPTIONAL = Pattern.compile("Optional\\[((?:[^\\[\\]]|\\[[^\\[\\]]*])*)]");

    private TraceFormat() {}

    /**
     * Returns the shortened text.
     *
     * @param now the current reading of the clock that the times in the text refer to
     */
    static String of(String records, long now) {
        var text = RECORD.matcher(records).replaceAll("$1 term $2");
        text = DEADLINE.matcher(text).replaceAll(match -> relativeTime(match, now));
        text = SENT_AT.matcher(text).replaceAll(match -> "sent=" + relativeTime(match, now));
        text = DURATION.matcher(text).replaceAll(match -> seconds(Double.parseDouble(match.group(1))));
        text = text.replace("Optional.empty", "none");
        text = OPTIONAL.matcher(text).replaceAll("$1");
        return text.replace("[]", "");
    }

    /** Formats a clock reading as an offset from {@code now}. Subtraction stays correct if the clock overflows. */
    private static String relativeTime(MatchResult match, long now) {
        long offset = Long.parseLong(match.group(1)) - now;
        return (offset < 0 ? "" : "+") + seconds(offset / 1e9);
    }

    private static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.3fs", seconds).replaceAll("\\.?0+s$", "s");
    }
}
