package io.incumbent.election.session;

import io.incumbent.election.Term;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** A line that the instance sends. Durations are rounded down to milliseconds. */
sealed interface Response {

    /** Accepts the session and lists the supported features. {@code period} is the leadership validity period. */
    record Attached(Duration period, String group, Duration stopTimeout) implements Response {}

    /** The session may work under the term. */
    record Run(Term term, Duration validFor) implements Response {}

    /**
     * The session must stop its work, and must be done within {@code validFor}.
     *
     * @param interrupt whether the client should interrupt the work, if it can
     */
    record Stop(Term term, Duration validFor, boolean interrupt) implements Response {}

    /** The session must not start work. */
    record Wait() implements Response {}

    /** Acknowledges a {@link TaskReport}. */
    record Noted() implements Response {}

    /** Prompts the client to send a request now, because it would get a different response. It grants nothing. */
    record Wake() implements Response {}

    /** The instance closes the connection after this line. */
    record Rejected(String reason) implements Response {}

    /** Adds the database schema to RUN. ATTACHED cannot carry it, because the database may not be reachable yet. */
    default String line(Optional<String> schema) {
        return this instanceof Run && schema.isPresent()
                ? line().concat(" schema=").concat(URLEncoder.encode(schema.get(), StandardCharsets.UTF_8))
                : line();
    }

    default String line() {
        return switch (this) {
            case Attached(var period, var group, var stopTimeout) ->
                "ATTACHED " + Request.VERSION + " " + period.toMillis() + " " + group + " failures stop-timeout="
                        + stopTimeout.toMillis() + " strict closing tasks";
            case Run(var term, var validFor) -> "RUN " + term + " " + validFor.toMillis();
            case Stop(var term, var validFor, boolean interrupt) ->
                "STOP " + term + " " + validFor.toMillis() + (interrupt ? " interrupt" : "");
            case Wait _ -> "WAIT";
            case Noted _ -> "OK";
            case Wake _ -> "WAKE";
            case Rejected(var reason) -> "ERROR " + reason;
        };
    }
}
