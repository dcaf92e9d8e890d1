package io.incumbent.webhook.intake.row;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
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

    /** Binds {@code group_name}, {@code sources} and {@code keys}, which together identify a signal or request. */
    public static SqlStatement bindKeys(SqlStatement statement, String group, List<SignalRow> rows) {
        return statement
                .with("group_name", group)
                .with("sources", textColumn(rows, NewSignal::source))
                .with("keys", textColumn(rows, signal -> signal.key().text()));
    }

    /** Binds the columns that only an insert needs. */
    public static SqlStatement bindContent(SqlStatement insert, List<SignalRow> rows) {
        var bodies = Sql.column(rows, byte[][]::new, row -> row.signal().body().bytes());
        // A text column cannot store NUL.
        var contentTypes = textColumn(
                rows,
                signal ->
                        signal.contentType().filter(type -> type.indexOf(0) < 0).orElse(null));
        var traceparents = textColumn(
                rows, signal -> signal.trace().map(TraceContext::traceparent).orElse(null));
        var tracestates = textColumn(
                rows, signal -> signal.trace().flatMap(TraceContext::tracestate).orElse(null));
        var headers = textColumn(
                rows, signal -> signal.headers().map(StoredHeaders::text).orElse(null));
        // Most bodies are JSON, so true is encoded as null: a column of only nulls is sent as a cheap empty array.
        var jsonFlags = Sql.column(rows, Boolean[]::new, row -> row.signal().json() ? null : false);
        var orderingKeys = textColumn(rows, signal -> signal.orderingKey().orElse(null));
        return insert.with("bodies", bodies)
                .with("content_types", contentTypes)
                .with("traceparents", traceparents)
                .with("tracestates", tracestates)
                .with("headers", headers)
                .with("json_flags", jsonFlags)
                .with("ordering_keys", orderingKeys);
    }

    public static Object ids(List<SignalRow> rows) {
        return Sql.column(rows, UUID[]::new, SignalRow::id);
    }

    public static Object bodyDigests(List<SignalRow> rows) {
        return Sql.column(rows, byte[][]::new, row -> row.signal().bodyDigest());
    }

    public static Object arrivalTimes(List<SignalRow> rows) {
        return Sql.column(
                rows,
                String[]::new,
                row -> row.arrivedAt().map(Instant::toString).orElse(null));
    }

    private static Object textColumn(List<SignalRow> rows, Sql.ColumnExtractor<NewSignal> cell) {
        return Sql.column(rows, String[]::new, row -> cell.extract(row.signal()));
    }
}
