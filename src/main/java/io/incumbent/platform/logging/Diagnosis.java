package io.incumbent.platform.logging;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A problem, its fix and its details. The log, {@code incumbent check} and the unauthenticated endpoints each show
 * different parts.
 *
 * @param problem one sentence that says what is wrong
 * @param retrying whether the message says that the operation is being retried
 * @param fix sentences that say what to do, or an empty string if there is no advice
 * @param details the {@code key=value} fields, each preceded by a space
 * @param publicDetails replaces the details in {@link #publicText}, or empty if anyone may see them
 */
public record Diagnosis(
        String problem, boolean retrying, String fix, LogMessage details, Optional<String> publicDetails) {

    public static Diagnosis of(String problem, String fix) {
        return new Diagnosis(problem, false, fix, LogMessage.of(""), Optional.empty());
    }

    /** Describes the failure of an operation that is being retried. */
    public static Diagnosis ofRetried(String problem, String fix) {
        return new Diagnosis(problem, true, fix, LogMessage.of(""), Optional.empty());
    }

    /** Returns a copy that does not mention retries, for example for a command that exits instead. */
    public Diagnosis withoutRetry() {
        return new Diagnosis(problem, false, fix, details, publicDetails);
    }

    public Diagnosis withFix(String newFix) {
        return new Diagnosis(problem, retrying, newFix, details, publicDetails);
    }

    /** Returns a copy whose fix ends with further sentences. */
    public Diagnosis withAdvice(String advice) {
        return withFix(fix.isEmpty() ? advice : fix + " " + advice);
    }

    /** Adds a detail; see {@link LogMessage#with}. */
    public Diagnosis with(String key, @Nullable Object value) {
        return withDetails(details.with(key, value));
    }

    /** Adds a detail that may contain spaces; see {@link LogMessage#withQuoted}. */
    public Diagnosis withQuoted(String key, @Nullable Object value) {
        return withDetails(details.withQuoted(key, value));
    }

    public Diagnosis withDetails(LogMessage newDetails) {
        return new Diagnosis(problem, retrying, fix, newDetails, publicDetails);
    }

    /** Returns a copy whose {@link #publicText} hides the details, and ends with the replacement instead. */
    public Diagnosis withPublicDetails(String replacement) {
        return new Diagnosis(problem, retrying, fix, details, Optional.of(replacement));
    }

    public LogMessage toLogMessage() {
        return LogMessage.of(sentences()).append(details);
    }

    /** Returns the complete message as a single line. */
    public String text() {
        return toLogMessage().text();
    }

    /** Returns the message for unauthenticated clients. */
    public String publicText() {
        return publicDetails
                .map(replacement -> withoutFinalPeriod(sentences()) + replacement)
                .orElseGet(this::text);
    }

    private String sentences() {
        var first = retrying ? withoutFinalPeriod(problem) + "; retrying." : problem;
        return fix.isEmpty() ? first : first + " " + fix;
    }

    private static String withoutFinalPeriod(String text) {
        return text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
    }
}
