package io.incumbent.webhook.dispatch.queue;

import io.incumbent.election.FencedStatement;
import io.incumbent.election.Term;
import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.dispatch.queue.LowWaterMarks.Mark;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * Claims due signals in a single statement and round trip. It limits the number of fresh signals, the number of
 * retries, and the total size of the bodies.
 */
record ClaimStatement(DispatchConfig config) {

    private static final SignalBody OMITTED = new SignalBody(new byte[0]);

    /**
     * The result of a claim. Each row is first read as a result with at most one signal, and the rows are then merged.
     *
     * @param bodiesOmitted whether the bodies are empty placeholders, because {@link LargeBodies} must read them
     * @param takenOver the number of signals whose previous claim expired without an outcome
     * @param lag how long the oldest signal had been due
     * @param nextBodyBytes the body size of the first due signal that exceeded the size limit, if any
     * @param foundOrphans whether due queue rows had no signal and were deleted. More signals may be due behind them.
     * @param changedPauses the sources that are paused now, if the caller's list was stale and nothing was claimed
     */
    record Claimed(
            List<ClaimedSignal> signals,
            boolean bodiesOmitted,
            int takenOver,
            Duration lag,
            OptionalInt nextBodyBytes,
            boolean foundOrphans,
            Optional<PausedSources> changedPauses) {
        /** The statement returns at least one row. Only the signals differ between rows. */
        static Claimed merge(List<Claimed> rows) {
            var first = rows.getFirst();
            var signals = rows.stream().flatMap(row -> row.signals.stream()).toList();
            return new Claimed(
                    signals,
                    first.bodiesOmitted,
                    first.takenOver,
                    first.lag,
                    first.nextBodyBytes,
                    first.foundOrphans,
                    first.changedPauses);
        }
    }

    /**
     * @param paused the sources that the request already excludes. The statement checks that this list is current.
     * @param mark the low-water mark at which the scans start, if there is one
     */
    FencedStatement<Claimed> build(
            String group,
            String owner,
            ClaimRequest request,
            PausedSources paused,
            Optional<Mark> mark,
            ClaimLeases leases,
            SizeLimit limit) {
        var exactSize = limit instanceof SizeLimit.SingleBody ? Optional.of(limit.bytes()) : Optional.empty();
        boolean mayInline = !(limit instanceof SizeLimit.SingleBody single) || single.mayInline();
        var statement = leases.bindLeasesTo(variant(request, mark, limit))
                .with("group_name", group)
                .with("paused", paused.names().toArray(String[]::new))
                .with("retries_from", mark.map(Mark::retries))
                .with("fresh_from", mark.map(Mark::fresh))
                .with("max", request.max())
                .with("max_retries", request.maxRetries())
                .with("retry_share", request.retryShare())
                .with("exact_size", exactSize)
                .with("max_bytes", limit.bytes())
                .with("inline_bytes", mayInline ? BodyTransfer.LARGE_BYTES : 0)
                .with("owner", owner);
        return new FencedStatement<>(
                term -> statement.with("term", term.map(Term::number)).withGenericPlan(),
                term -> row -> readRow(row, owner, term));
    }

    /** Chooses the form of the statement, and binds the parameters that only some forms have. */
    private SqlStatement variant(ClaimRequest request, Optional<Mark> mark, SizeLimit limit) {
        var statement = ClaimVariant.of(request, limit, mark.isPresent(), Math.max(request.max(), config.batch()))
                .statement();
        if (!request.sources().equals(SourceSelection.ALL)) {
            statement = statement.with("sources", request.sources().names().toArray(String[]::new));
        }
        return request.excluded().isEmpty()
                ? statement
                : statement.with("excluded", request.excluded().toArray(UUID[]::new));
    }

    private static Claimed readRow(ResultSet row, String owner, Optional<Term> term) throws SQLException {
        boolean hasSignal = row.getObject("id") != null;
        var body = Optional.ofNullable(row.getBytes("body")).map(SignalBody::new);
        return new Claimed(
                hasSignal ? List.of(readSignal(row, owner, term, body.orElse(OMITTED))) : List.of(),
                hasSignal && body.isEmpty(),
                row.getInt("lost"),
                Duration.ofMillis(Math.max(0, row.getLong("late_millis"))),
                row.getObject("next_size") == null ? OptionalInt.empty() : OptionalInt.of(row.getInt("next_size")),
                row.getBoolean("stray"),
                readChangedPauses(row));
    }

    private static Optional<PausedSources> readChangedPauses(ResultSet row) throws SQLException {
        var names = row.getArray("changed_pauses");
        return names == null ? Optional.empty() : Optional.of(new PausedSources(List.of((String[]) names.getArray())));
    }

    private static ClaimedSignal readSignal(ResultSet row, String owner, Optional<Term> term, SignalBody body)
            throws SQLException {
        return new ClaimedSignal(
                new ClaimHandle(row.getObject("id", UUID.class), owner, row.getInt("attempt")),
                row.getInt("replay"),
                row.getString("source"),
                row.getString("key"),
                Sql.optionalString(row, "ordering_key"),
                Sql.optionalString(row, "content_type"),
                TraceContext.fromStored(Sql.optionalString(row, "traceparent"), Sql.optionalString(row, "tracestate")),
                Sql.optionalString(row, "headers").map(StoredHeaders::new),
                row.getBoolean("json"),
                body,
                Sql.instant(row, "received_at"),
                Duration.ofMillis(Math.max(0, row.getLong("age_millis"))),
                Duration.ofMillis(Math.max(0, row.getLong("tried_millis"))),
                term);
    }
}
