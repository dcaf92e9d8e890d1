package io.incumbent.platform.logging;

import io.quarkus.logging.LoggingFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Filter;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.ExtLogRecord.FormatStyle;
import org.jboss.logmanager.formatters.PatternFormatter;

/**
 * Filters and sanitizes every log record before it is written. The filter is attached to each handler in {@code
 * application.properties}, because a filter on a category would not apply to its subcategories.
 *
 * <ul>
 *   <li>Noisy library warnings are dropped or deduplicated. During an outage, libraries log a stack trace for every
 *       connection and call, while {@link OutageLog} reports the cause once. Records without a rule are kept, such as
 *       an uncaught exception, whose stack trace points to a bug.
 *   <li>Every record is redacted and reduced to a single line by {@link LogRecordSanitizer}.
 *   <li>The fields of a {@link LogMessage} are copied to the MDC, which the JSON log shows as {@code fields}.
 * </ul>
 */
@LoggingFilter(name = "lines")
public final class LogFilter implements Filter {

    /**
     * How long a deduplicated warning must be absent before it is logged again. As a result, each warning appears about
     * once per outage.
     */
    static final Duration QUIET_PERIOD = Duration.ofMinutes(10);

    /**
     * Warnings and errors in these categories and their subcategories are dropped, because the caller receives the same
     * error and logs it with more context.
     */
    private static final List<String> DROPPED_CATEGORIES = List.of(
            // Redis connection errors are also reported to each affected call and subscription.
            "io.vertx.redis.client",
            // These are errors on idle connections, mostly resets by the peer.
            "io.vertx.core.net.impl.ConnectionBase",
            // "Failed to register an accepted channel" means that a client connected during shutdown.
            "io.netty.bootstrap.ServerBootstrap");

    private static final String POOL_CATEGORY = "io.agroal.pool";

    /**
     * Warnings and errors in these categories are deduplicated and logged without a stack trace. They are not dropped,
     * because Agroal also reports connection leaks this way.
     */
    private static final List<String> DEDUPLICATED_CATEGORIES =
            List.of(POOL_CATEGORY, "io.netty", "io.vertx.core", "org.postgresql");

    /**
     * The pool logs these when it discards a connection, for example if a shutdown interrupts a query. They name no
     * cause, and would make cron send mail for a normal run.
     */
    private static final Pattern DISCARDED_CONNECTION = Pattern.compile(
            "Datasource '[^']*': (This connection has been closed\\.|Closing connection in incorrect state \\w+)");

    /** This category logs harmless errors at shutdown, when a connection uses a thread pool that has stopped. */
    private static final String VERTX_RECORDER_CATEGORY = "io.quarkus.vertx.core.runtime.VertxCoreRecorder";

    /**
     * A harmless warning that the native binary would log at every start of {@code incumbent run} and
     * {@code incumbent observe}. These commands add a profile that contains only runtime settings.
     */
    private static final Pattern PROFILE_WARNING = Pattern.compile(
            "The profile '\\[prod]' used to build the native image is different from the runtime profile"
                    + " '\\[prod, (run|observe)]'");

    private static final String CONFIGURATION_CATEGORY = "io.quarkus.runtime.configuration";

    private static final Formatter MESSAGE_FORMATTER = new PatternFormatter("%m");

    private static final String AFTER_SHUTDOWN_MARKER = "[Error Occurred After Shutdown]";

    /**
     * @param loggedSequence the sequence number of the record that was logged. The filter runs once per handler, and
     *     must accept that record each time.
     */
    private record Occurrence(Instant lastSeenAt, long loggedSequence) {
        boolean isExpired(Instant now) {
            return Duration.between(lastSeenAt, now).compareTo(QUIET_PERIOD) > 0;
        }
    }

    private final Map<String, Occurrence> occurrences = new ConcurrentHashMap<>();
    private final boolean jsonEnabled;

    /** @param jsonEnabled whether the console writes JSON, which is the only format that shows fields separately */
    public LogFilter(@ConfigProperty(name = "quarkus.log.console.json.enabled") boolean jsonEnabled) {
        this.jsonEnabled = jsonEnabled;
    }

    @Override
    public boolean isLoggable(LogRecord record) {
        if (record.getLevel().intValue() >= Level.WARNING.intValue() && !passesLibraryRules(record)) {
            return false;
        }
        if (jsonEnabled && record instanceof ExtLogRecord extended) {
            copyFieldsToMdc(extended);
        }
        LogRecordSanitizer.sanitize(record);
        return true;
    }

    private static void copyFieldsToMdc(ExtLogRecord record) {
        var parameters = record.getParameters();
        if (parameters != null && parameters.length == 1 && parameters[0] instanceof LogMessage message) {
            message.fields().forEach((key, value) -> record.putMdc(key, LogText.withoutCredentials(value)));
        }
    }

    private boolean passesLibraryRules(LogRecord record) {
        var category = String.valueOf(record.getLoggerName());
        if (category.startsWith(VERTX_RECORDER_CATEGORY)) {
            return !text(record).contains(AFTER_SHUTDOWN_MARKER);
        }
        if (category.startsWith(CONFIGURATION_CATEGORY)) {
            return !PROFILE_WARNING.matcher(text(record)).lookingAt();
        }
        if (category.equals(POOL_CATEGORY)
                && DISCARDED_CONNECTION.matcher(text(record)).matches()) {
            return false;
        }
        if (DROPPED_CATEGORIES.stream().anyMatch(category::startsWith)) {
            return false;
        }
        return DEDUPLICATED_CATEGORIES.stream().noneMatch(category::startsWith) || deduplicate(record);
    }

    /** Returns whether this is the first record with its text. If so, its stack trace is replaced with a summary. */
    private boolean deduplicate(LogRecord record) {
        var thrown = record.getThrown();
        var text = thrown == null ? text(record) : text(record) + ": " + thrown;
        var now = record.getInstant();
        var occurrence = occurrences.compute(
                record.getLoggerName() + " " + text,
                (_, previous) -> previous == null || previous.isExpired(now)
                        ? new Occurrence(now, record.getSequenceNumber())
                        : new Occurrence(now, previous.loggedSequence()));
        // Evict expired entries. Messages that contain a connection ID never repeat and would accumulate.
        occurrences.values().removeIf(entry -> entry.isExpired(now));
        if (occurrence.loggedSequence() != record.getSequenceNumber()) {
            return false;
        }
        if (thrown != null) {
            record.setThrown(null);
            replaceMessage(record, LogText.detail(LogText.withoutCredentials(text)));
        }
        return true;
    }

    private static String text(LogRecord record) {
        return MESSAGE_FORMATTER.formatMessage(record);
    }

    private static void replaceMessage(LogRecord record, String text) {
        if (record instanceof ExtLogRecord extended) {
            extended.setMessage(text, FormatStyle.NO_FORMAT);
        } else {
            record.setMessage(text);
        }
        record.setParameters(null);
    }
}
