package io.incumbent.webhook.intake.row;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * Converts a batch of signals to one array per column. The arrays are bound as the arguments of {@code unnest}, so a
 * single prepared statement serves batches of any size.
 */
public final class SignalColumns {

    private SignalColumns() {}

    public static Object ids(List<SignalRow> rows) {
        return Sql.column(rows, UUID[]::new, SignalRow::id);
    }

    public static Object sources(List<SignalRow> rows) {
        return textColumn(rows, NewSignal::source);
    }

    public static Object keys(List<SignalRow> rows) {
        return textColumn(rows, signal -> signal.key().text());
    }

    public static Object bodyDigests(List<SignalRow> rows) {
        return Sql.column(rows, byte[][]::new, row -> row.signal().bodyDigest());
    }

    public static Object bodies(List<SignalRow> rows) {
        return Sql.column(rows, byte[][]::new, row -> row.signal().body().bytes());
    }

    public static Object contentTypes(List<SignalRow> rows) {
        // A text column cannot store NUL.
        return textColumn(rows, signal -> signal.contentType()
                .filter(type -> type.indexOf(0) < 0)
                .orElse(null));
    }

    public static Object traceparents(List<SignalRow> rows) {
        return textColumn(
                rows, signal -> signal.trace().map(TraceContext::traceparent).orElse(null));
    }

    public static Object tracestates(List<SignalRow> rows) {
        return textColumn(
                rows, signal -> signal.trace().flatMap(TraceContext::tracestate).orElse(null));
    }

    public static Object headers(List<SignalRow> rows) {
        return textColumn(
                rows, signal -> signal.headers().map(StoredHeaders::text).orElse(null));
    }

    /** Encodes {@code true} as null, so that an empty array is sent in the common case that every body is JSON. */
    public static Object jsonFlags(List<SignalRow> rows) {
        return Sql.column(rows, Boolean[]::new, row -> row.signal().json() ? null : false);
    }

    public static Object orderingKeys(List<SignalRow> rows) {
        return textColumn(rows, signal -> signal.orderingKey().orElse(null));
    }

    public static Object arrivalTimes(List<SignalRow> rows) {
        return Sql.column(rows, String[]::new, row -> row.arrivedAt()
                .map(Instant::toString)
                .orElse(null));
    }

    private static Object textColumn(List<SignalRow> rows, Sql.ColumnExtractor<NewSignal> cell) {
        return Sql.column(rows, String[]::new, row -> cell.extract(row.signal()));
    }
}
