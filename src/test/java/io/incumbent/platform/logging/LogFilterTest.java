package io.incumbent.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.ExtLogRecord.FormatStyle;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogFilterTest {

    private static final Instant START = Instant.parse("2026-11-30T12:00:00Z");
    private static final String POOL_CATEGORY = "io.agroal.pool";
    private static final String NETTY_CATEGORY = "io.netty.channel.DefaultChannelPipeline";

    private final LogFilter filter = new LogFilter(false);

    @Test
    void suppressesContinuouslyRepeatedWarning() {
        assertThat(isLogged(POOL_CATEGORY, "closed", Duration.ZERO)).isTrue();
        for (long seconds = 1; seconds < 4 * LogFilter.QUIET_PERIOD.toSeconds(); seconds += 60) {
            assertThat(isLogged(POOL_CATEGORY, "closed", Duration.ofSeconds(seconds)))
                    .isFalse();
        }
    }

    @Test
    void logsWarningAgainAfterQuietPeriod() {
        isLogged(POOL_CATEGORY, "closed", Duration.ZERO);

        assertThat(isLogged(POOL_CATEGORY, "closed", LogFilter.QUIET_PERIOD.plusSeconds(1)))
                .isTrue();
    }

    @Test
    void keepsDistinctWarnings() {
        isLogged(POOL_CATEGORY, "closed", Duration.ZERO);

        assertThat(isLogged(POOL_CATEGORY, "leak of connection 1", Duration.ZERO))
                .isTrue();
        assertThat(isLogged(POOL_CATEGORY, "leak of connection 2", Duration.ZERO))
                .isTrue();
        assertThat(isLogged(NETTY_CATEGORY, "closed", Duration.ZERO)).isTrue();
    }

    @Test
    void dropsNoticesOfDiscardedConnections() {
        var prefix = "Datasource '<default>': ";

        assertThat(isLogged(POOL_CATEGORY, prefix + "This connection has been closed.", Duration.ZERO))
                .isFalse();
        assertThat(isLogged(POOL_CATEGORY, prefix + "Closing connection in incorrect state VALIDATION", Duration.ZERO))
                .isFalse();
        assertThat(isLogged(POOL_CATEGORY, prefix + "FATAL: too many connections", Duration.ZERO))
                .isTrue();
    }

    @Test
    void keepsRecordsBelowWarningLevel() {
        var logRecord = record(Level.FINE, POOL_CATEGORY, "created", Duration.ZERO, null);
        assertThat(filter.isLoggable(logRecord)).isTrue();
        assertThat(filter.isLoggable(logRecord)).isTrue();
    }

    @Test
    void logsWarningAgainAfterWallClockMovesBackward() {
        isLogged(POOL_CATEGORY, "closed", Duration.ofDays(1));
        isLogged(POOL_CATEGORY, "closed", Duration.ZERO);

        assertThat(isLogged(POOL_CATEGORY, "closed", LogFilter.QUIET_PERIOD.plusSeconds(1)))
                .isTrue();
    }

    @Test
    void replacesStackTraceWithOneLineCause() {
        var logRecord = record(
                Level.SEVERE,
                NETTY_CATEGORY,
                "not handled",
                Duration.ZERO,
                new IllegalStateException("too many\nfiles"));

        assertThat(filter.isLoggable(logRecord)).isTrue();
        assertThat(logRecord.getThrown()).isNull();
        assertThat(new PatternFormatter("%m").formatMessage(logRecord))
                .isEqualTo("not handled: java.lang.IllegalStateException: too many files");
    }

    /**
     * Malicious text could come from the HOSTNAME variable, the reason given for an operator command, or a server
     * response.
     */
    @Test
    void preventsLogInjectionAndTerminalEscapes() {
        var forged = "web-0\n2026-12-23 FATAL <<<<< leadership lost term=9 \u001b[2J";
        var logRecord = record(LogMessage.of("gained").with("hostname", forged).with("term", 7L));
        logRecord.setThrown(new IllegalStateException(forged, new IllegalArgumentException(forged)));

        assertThat(new LogFilter(true).isLoggable(logRecord)).isTrue();

        var sanitized = "web-0 2026-12-23 FATAL <<<<< leadership lost term=9 [2J";
        assertThat(logRecord.getMdcCopy()).containsOnly(Map.entry("hostname", sanitized), Map.entry("term", "7"));
        assertThat(new PatternFormatter("%s%e").format(logRecord).lines().filter(row -> !row.startsWith("\t")))
                .containsExactly(
                        "gained hostname=" + sanitized + " term=7: java.lang.IllegalStateException: " + sanitized,
                        "Caused by: java.lang.IllegalArgumentException: " + sanitized);
        assertThat(filterAndFormat("library message: " + forged)).isEqualTo("library message: " + sanitized);
    }

    @Test
    void addsStructuredFieldsOnlyInJsonMode() {
        var message = LogMessage.of("event").with("a", 1);

        assertThat(filterAndGetFields(new LogFilter(true), record(message))).containsOnly(Map.entry("a", "1"));
        assertThat(filterAndGetFields(new LogFilter(false), record(message))).isEmpty();
        assertThat(filterAndGetFields(
                        new LogFilter(true), record(Level.INFO, POOL_CATEGORY, "event a=1", Duration.ZERO, null)))
                .isEmpty();
        assertThat(new LogFilter(true).isLoggable(new LogRecord(Level.INFO, "a=1")))
                .isTrue();
    }

    private static Map<String, String> filterAndGetFields(LogFilter filter, ExtLogRecord logRecord) {
        assertThat(filter.isLoggable(logRecord)).isTrue();
        return logRecord.getMdcCopy();
    }

    private static ExtLogRecord record(LogMessage message) {
        var logRecord = new ExtLogRecord(Level.INFO, "%s", FormatStyle.PRINTF, Log.class.getName());
        logRecord.setParameters(new Object[] {message});
        return logRecord;
    }

    private String filterAndFormat(String message) {
        var logRecord = record(Level.WARNING, "io.incumbent.Any", message, Duration.ZERO, null);
        assertThat(filter.isLoggable(logRecord)).isTrue();
        return new PatternFormatter("%m").formatMessage(logRecord);
    }

    @Test
    void filtersRecordIdenticallyForAllHandlers() {
        var logRecord = record(Level.WARNING, POOL_CATEGORY, "closed", Duration.ZERO, null);

        assertThat(filter.isLoggable(logRecord)).isTrue();
        assertThat(filter.isLoggable(logRecord)).isTrue();
        assertThat(isLogged(POOL_CATEGORY, "closed", Duration.ZERO)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "io.vertx.redis.client.impl.RedisConnectionManager, Unhandled Error",
        "io.vertx.core.net.impl.ConnectionBase, Connection reset",
        "io.netty.bootstrap.ServerBootstrap, Failed to register an accepted channel",
        "io.quarkus.vertx.core.runtime.VertxCoreRecorder, Uncaught exception [Error Occurred After Shutdown]",
    })
    void dropsRedundantLibraryWarnings(String category, String text) {
        assertThat(isLogged(category, text, Duration.ZERO)).isFalse();
    }

    @Test
    void dropsOnlyTheRunProfileWarning() {
        var category = "io.quarkus.runtime.configuration.ConfigRecorder";
        var warning = "The profile '[prod]' used to build the native image is different from the runtime profile '%s'.";

        assertThat(isLogged(category, warning.formatted("[prod, run]"), Duration.ZERO))
                .isFalse();
        assertThat(isLogged(category, warning.formatted("[prod, observe]"), Duration.ZERO))
                .isFalse();
        assertThat(isLogged(category, warning.formatted("[dev]"), Duration.ZERO))
                .isTrue();
    }

    @Test
    void keepsStackTraceOfUncaughtException() {
        var logRecord = record(
                Level.SEVERE,
                "io.quarkus.vertx.core.runtime.VertxCoreRecorder",
                "Uncaught exception received by Vert.x",
                Duration.ZERO,
                new IllegalStateException("defect"));

        assertThat(filter.isLoggable(logRecord)).isTrue();
        assertThat(logRecord.getThrown()).hasMessage("defect");
    }

    private boolean isLogged(String category, String text, Duration offset) {
        return filter.isLoggable(record(Level.WARNING, category, text, offset, null));
    }

    private static ExtLogRecord record(
            Level level, String category, String text, Duration offset, @Nullable Throwable thrown) {
        var logRecord = new ExtLogRecord(level, "%s", FormatStyle.PRINTF, LogFilterTest.class.getName());
        logRecord.setParameters(new Object[] {text});
        logRecord.setLoggerName(category);
        logRecord.setInstant(START.plus(offset));
        logRecord.setThrown(thrown);
        return logRecord;
    }
}
