package io.incumbent.election.session;

import io.incumbent.election.Term;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** A line that the instance sends. Durations are rounded down to milliseconds. */
sealed interface Response {

    /** @param period the configured leadership validity period */
    record Attached(Duration period, String group, Duration stopTimeout) implements Response {}

    /** The session may work under the term. */
    record Run(Term term, Duration validFor) implements Response {}

    /** The session must stop its work, and must be done before the duration has passed. */
    record Stop(Term term, Duration validFor) implements Response {}

    /** The session must not start work. */
    record Wait() implements Response {}

    /** Asks for a request, because the response would differ from the latest one. It grants nothing. */
    record Wake() implements Response {}

    /** The instance closes the connection after this line. */
    record Rejected(String reason) implements Response {}

    /** The schema is part of RUN, because a session can attach before the instance has reached its database. */
    default String line(Optional<String> schema) {
        return this instanceof Run && schema.isPresent()
                ? line().concat(" schema=").concat(URLEncoder.encode(schema.get(), StandardCharsets.UTF_8))
                : line();
    }

    default String line() {
        return switch (this) {
            case Attached(var period, var group, var stopTimeout) ->
                "ATTACHED " + Request.VERSION + " " + period.toMillis() + " " + group + " failures stop-timeout="
                        + stopTimeout.toMillis() + " strict";
            case Run(var term, var validFor) -> "RUN " + term + " " + validFor.toMillis();
            case Stop(var term, var validFor) -> "STOP " + term + " " + validFor.toMillis();
            case Wait _ -> "WAIT";
            case Wake _ -> "WAKE";
            case Rejected(var reason) -> "ERROR " + reason;
        };
    }
}
