package io.incumbent.election.session;

import io.incumbent.election.Term;
import java.util.regex.Pattern;

/** A line that a client sends. A client waits for the response before it sends the next one. */
sealed interface Request {

    int VERSION = 1;

    /** A name and an optional number, as in {@code WORKING 7}. */
    Pattern FORMAT = Pattern.compile("(?<name>[A-Z]+)(?: (?<number>[0-9]{1,18})(?<closing> closing)?)?\r?");

    /** Opens the session. */
    record Attach(long version) implements Request {}

    /**
     * The client does no work, and will start none until it receives {@link Response.Run}.
     *
     * @param strict whether the client promises to announce every stop, so that an unannounced close is a crash
     */
    record Idle(boolean strict) implements Request {}

    /**
     * The client's work is in progress, and it asks for a later deadline.
     *
     * @param stopping whether the work has been told to stop, for any reason
     */
    record Working(Term term, boolean stopping) implements Request {}

    /** Like {@link Working}, while the application is shutting down. */
    record Closing(Term term, boolean stopping) implements Request {}

    /** The work has failed, but has not ended yet. It may never end, so the failure counts immediately. */
    record Failing(Term term) implements Request {}

    /** The work has failed and has ended. The client gives up the term, and is ready to start in a later one. */
    record Failed(Term term) implements Request {}

    record Invalid() implements Request {}

    static Request parse(String line) {
        if (line.equals("IDLE strict") || line.equals("IDLE strict\r")) {
            return new Idle(/* strict= */ true);
        }
        var fields = FORMAT.matcher(line);
        if (!fields.matches()) {
            return new Invalid();
        }
        if (fields.group("number") == null) {
            return fields.group("name").equals("IDLE") ? new Idle(/* strict= */ false) : new Invalid();
        }
        long number = Long.parseLong(fields.group("number"));
        if (fields.group("closing") != null) {
            return fields.group("name").equals("WORKING")
                    ? new Closing(new Term(number), /* stopping= */ false)
                    : new Invalid();
        }
        return switch (fields.group("name")) {
            case "ATTACH" -> new Attach(number);
            case "WORKING" -> new Working(new Term(number), /* stopping= */ false);
            case "STOPPING" -> new Working(new Term(number), /* stopping= */ true);
            case "CLOSING" -> new Closing(new Term(number), /* stopping= */ true);
            case "FAILING" -> new Failing(new Term(number));
            case "FAILED" -> new Failed(new Term(number));
            default -> new Invalid();
        };
    }
}
