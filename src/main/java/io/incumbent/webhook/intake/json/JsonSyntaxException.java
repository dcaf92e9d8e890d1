package io.incumbent.webhook.intake.json;

/**
 * Thrown if {@link StrictJsonReader} rejects a body. Any sender can trigger this exception, so it skips the expensive
 * stack trace capture.
 */
public final class JsonSyntaxException extends Exception {

    private final String redactedDetail;

    /** Creates an exception whose message contains no excerpt from the body. */
    JsonSyntaxException(String detail) {
        this(detail, detail);
    }

    JsonSyntaxException(String detail, String redactedDetail) {
        super(detail, null, false, false);
        this.redactedDetail = redactedDetail;
    }

    /** Returns the message for the sender, which describes the error and its position in the body. */
    public String detail() {
        return String.valueOf(getMessage());
    }

    /** Returns the message for the log, which must never contain any part of a body. */
    public String redactedDetail() {
        return redactedDetail;
    }
}
