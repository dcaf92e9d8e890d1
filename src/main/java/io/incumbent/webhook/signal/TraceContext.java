package io.incumbent.webhook.signal;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The W3C Trace Context of a signal. It is stored and forwarded without adding a span, so the delivery target sees the
 * sender's span as its parent. Since no spans are created, the OpenTelemetry SDK is not needed.
 *
 * @param traceparent the well-formed header as it was received
 * @param tracestate the header as it was received (at most 512 characters), or empty if it was absent or ignored
 */
public record TraceContext(String traceparent, Optional<String> tracestate) {

    public static final String TRACEPARENT = "traceparent";
    public static final String TRACESTATE = "tracestate";

    /**
     * Matches a traceparent header: the version, trace ID, parent ID and flags in hexadecimal, separated by dashes. The
     * version must not be ff, and the IDs must not be zero. Versions above 00 may have additional fields, which are
     * forwarded unchanged. This pattern limits their length, although the specification does not.
     */
    private static final Pattern VALID_TRACEPARENT = Pattern.compile(
            "(?!ff|00.{53}-)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]{0,199})?");

    private static final int TRACE_ID_START = 3;
    private static final int TRACE_ID_END = 35;

    /** Checks only that the value is safe to forward as a header. Validating its content is left to the consumer. */
    private static final Pattern VALID_TRACESTATE = Pattern.compile("[ -~]{1,512}");

    /**
     * Returns the trace context of a request. If traceparent is malformed or repeated, both headers are ignored. If
     * tracestate is too long or not printable, only that header is ignored.
     *
     * @param parents all values of the {@code traceparent} header
     * @param states all values of the {@code tracestate} header, which may be split across several header lines
     */
    public static Optional<TraceContext> of(List<String> parents, List<String> states) {
        if (parents.size() != 1
                || !VALID_TRACEPARENT.matcher(parents.getFirst()).matches()) {
            return Optional.empty();
        }
        var state = Optional.of(String.join(",", states))
                .filter(value -> VALID_TRACESTATE.matcher(value).matches());
        return Optional.of(new TraceContext(parents.getFirst(), state));
    }

    /** Restores a trace context from the database. It is not validated again. */
    public static Optional<TraceContext> fromStored(Optional<String> traceparent, Optional<String> tracestate) {
        return traceparent.map(parent -> new TraceContext(parent, tracestate));
    }

    /** Returns the trace ID as 32 hexadecimal digits. */
    public String traceId() {
        return traceparent.substring(TRACE_ID_START, TRACE_ID_END);
    }
}
