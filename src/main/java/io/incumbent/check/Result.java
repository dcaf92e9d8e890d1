package io.incumbent.check;

import io.incumbent.platform.logging.Coded;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.LogMessage;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One item of the checklist.
 *
 * @param name a stable identifier, such as {@code postgresql.tls}
 * @param fix what to do about a warning or a failure
 */
public record Result(String name, Status status, String message, Optional<String> fix) {

    /** Matches the end of the last sentence of a log message, where its fields begin. */
    private static final Pattern START_OF_FIELDS = Pattern.compile("(?<=\\.) (?=[\\w-]+=)");

    private static final Pattern END_OF_SENTENCE = Pattern.compile("(?<=\\.) (?=[A-Z])");
    private static final String DEFAULT_FIX = "See docs/operations/production-checklist.md.";

    public enum Status implements Coded {
        OK,
        /** An instance would work, but with a risk or a limitation. */
        WARNING,
        /** An instance would not start, become the leader, or deliver signals. */
        FAILED,
        SKIPPED
    }

    public static Result ok(String name, String message) {
        return new Result(name, Status.OK, message, Optional.empty());
    }

    public static Result skipped(String name, String reason) {
        return new Result(name, Status.SKIPPED, reason, Optional.empty());
    }

    public static Result warning(String name, String message, String fix) {
        return new Result(name, Status.WARNING, message, Optional.of(fix));
    }

    public static Result failed(String name, String message, String fix) {
        return new Result(name, Status.FAILED, message, Optional.of(fix));
    }

    /** Reports a problem that an instance would log. */
    public static Result of(String name, Status status, Diagnosis diagnosis) {
        var message = LogMessage.of(diagnosis.problem()).append(diagnosis.details());
        var fix = LogMessage.of(diagnosis.fix().isEmpty() ? DEFAULT_FIX : diagnosis.fix());
        return new Result(name, status, message.text(), Optional.of(fix.text()));
    }

    static Result ofError(String name, Exception error, String defaultFix) {
        return ofText(name, Status.FAILED, String.valueOf(error.getMessage()), defaultFix);
    }

    /**
     * Reports a problem that is available only as text, such as an exception or a warning from the startup of Quarkus.
     * The first sentence and any trailing fields become the message, and the other sentences become the fix. All of the
     * text is shown, so its wording affects only the layout.
     *
     * @param defaultFix the fix to use if the message gives no advice
     */
    static Result ofText(String name, Status status, String text, String defaultFix) {
        var proseAndFields = START_OF_FIELDS.split(text, 2);
        var fields = proseAndFields.length > 1 ? " " + proseAndFields[1] : "";
        var problemAndAdvice = END_OF_SENTENCE.split(proseAndFields[0], 2);
        var fix = problemAndAdvice.length > 1 ? problemAndAdvice[1] : defaultFix;
        return new Result(name, status, problemAndAdvice[0] + fields, Optional.of(fix));
    }
}
