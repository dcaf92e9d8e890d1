package io.incumbent.platform.logging;

import java.util.Arrays;
import java.util.logging.LogRecord;
import org.jboss.logmanager.ExtLogRecord;
import org.jspecify.annotations.Nullable;

/**
 * Removes credentials, line breaks and other unprintable characters from a log record. Many records contain text from
 * clients or other systems, which could otherwise forge a log line or send escape sequences to a terminal.
 */
final class LogRecordSanitizer {

    private static final int MAX_CAUSE_DEPTH = 20;

    private LogRecordSanitizer() {}

    static void sanitize(LogRecord record) {
        @Nullable Object[] arguments = record.getParameters();
        if (arguments != null) {
            record.setParameters(Arrays.stream(arguments)
                    .map(LogRecordSanitizer::sanitizeArgument)
                    .toArray());
        }
        var message = String.valueOf(record.getMessage());
        var sanitized = sanitize(message);
        if (!sanitized.equals(message)) {
            if (record instanceof ExtLogRecord extended) {
                extended.setMessage(sanitized, extended.getFormatStyle());
            } else {
                record.setMessage(sanitized);
            }
        }
        var thrown = record.getThrown();
        if (thrown != null && !(thrown instanceof SanitizedThrowable)) {
            record.setThrown(new SanitizedThrowable(thrown, MAX_CAUSE_DEPTH));
        }
    }

    /** An unchanged argument keeps its type, so that format specifiers such as {@code %d} still work. */
    private static @Nullable Object sanitizeArgument(@Nullable Object argument) {
        var text = String.valueOf(argument);
        var sanitized = sanitize(text);
        return sanitized.equals(text) ? argument : sanitized;
    }

    private static String sanitize(String text) {
        return LogText.toPrintable(LogText.withoutCredentials(text));
    }

    /** A copy of a throwable that prints the same stack trace, but with each message on a single line. */
    private static final class SanitizedThrowable extends Throwable {

        private final String text;

        /** @param maxDepth how many levels of causes to copy, since the chain may be circular */
        SanitizedThrowable(Throwable error, int maxDepth) {
            super(
                    sanitize(Causes.message(error)),
                    error.getCause() == null || maxDepth == 0
                            ? null
                            : new SanitizedThrowable(error.getCause(), maxDepth - 1));
            text = sanitize(error.toString());
            setStackTrace(error.getStackTrace());
            if (maxDepth > 0) {
                Arrays.stream(error.getSuppressed())
                        .forEach(suppressed -> addSuppressed(new SanitizedThrowable(suppressed, maxDepth / 2)));
            }
        }

        @Override
        // The stack trace must show the class name of the original throwable.
        @SuppressWarnings("OverrideThrowableToString")
        public String toString() {
            return text;
        }
    }
}
