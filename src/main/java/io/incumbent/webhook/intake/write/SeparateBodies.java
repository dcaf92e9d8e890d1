package io.incumbent.webhook.intake.write;

import io.incumbent.election.Term;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.row.SignalColumns;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.IdempotentInsert.Stored;
import io.incumbent.webhook.transfer.TransferSize;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Runs a {@link BatchTransaction} with empty bodies, and fills them in before the commit. That transaction takes locks,
 * so a body must not cross a slow link while it runs. The body is either sent beforehand, or copied in the database.
 */
final class SeparateBodies {

    /** Aborts the transaction of {@link #copy}, because the database does not have the bodies of these rows. */
    static final class MissingException extends RuntimeException {
        private final transient List<UUID> ids;

        private MissingException(List<UUID> ids) {
            super("the bodies of " + ids.size() + " signals have to be uploaded");
            this.ids = ids;
        }

        boolean concerns(SignalRow row) {
            return ids.contains(row.id());
        }
    }

    private static final String FILE = "webhook/separate_bodies.sql";
    private static final SqlStatement FILL_FROM_PARTS = SqlStatement.load(FILE, "fill_from_parts");
    private static final SqlStatement FILL_FROM_COPIES = SqlStatement.load(FILE, "fill_from_copies");

    /**
     * A request without a key must be stored within the default retry period. Otherwise, each of its resends could
     * become another signal.
     */
    private static final Duration LIMIT_WITHOUT_KEY = Duration.ofMinutes(4);

    private static final String SQLSTATE_INSUFFICIENT_RESOURCES = "53000";

    private final String group;
    private final BatchTransaction transaction;
    private final TransferSize size;
    private final Duration fenceLimit;
    private final Ticker ticker;

    SeparateBodies(String group, BatchTransaction transaction, TransferSize size, Duration fenceLimit, Ticker ticker) {
        this.group = group;
        this.transaction = transaction;
        this.size = size;
        this.fenceLimit = fenceLimit;
        this.ticker = ticker;
    }

    /** Sends the body of a single row in parts, and then stores the row. */
    List<Stored> upload(Connection connection, List<SignalRow> rows, Optional<Term> term) throws SQLException {
        var row = rows.getFirst();
        int parts = sendParts(connection, row);
        var outcomes = transaction.store(connection, List.of(row.withoutBody()), term);
        if (outcomes.getFirst() instanceof Stored.SameBody || outcomes.getFirst() instanceof Stored.DifferentBody) {
            return outcomes;
        }
        FILL_FROM_PARTS
                .with("parts", parts)
                .with("id", row.id())
                .with("group_name", group)
                .with("source", row.signal().source())
                .with("key", row.signal().key().text())
                .execute(connection);
        return outcomes;
    }

    /** Returns the number of parts. Waiting for each one lets the link's queue drain, so that renewals get through. */
    private int sendParts(Connection connection, SignalRow row) throws SQLException {
        var body = row.signal().body().bytes();
        var deadline = Deadline.after(LIMIT_WITHOUT_KEY, ticker.nanos());
        int parts = 0;
        for (int from = 0; from < body.length; ) {
            long start = ticker.nanos();
            if (row.mayBeResend() && deadline.hasPassed(start)) {
                throw new SQLTransientException(
                        "a webhook without an idempotency key was not uploaded within " + LIMIT_WITHOUT_KEY.toMinutes()
                                + " minutes",
                        SQLSTATE_INSUFFICIENT_RESOURCES);
            }
            int to = Math.min(body.length, from + Math.max(TransferSize.MIN, size.bytes() / 2));
            var maxIdle = to == body.length ? Optional.of(fenceLimit) : Optional.<Duration>empty();
            BodyTransfer.sendPart(connection, ++parts, Arrays.copyOfRange(body, from, to), maxIdle);
            size.recordSuccess(to - from, Duration.ofNanos(ticker.nanos() - start));
            from = to;
        }
        return parts;
    }

    /**
     * Stores duplicates without sending their bodies. A resend without a key may become a signal later, so it gets a
     * copy of the same bytes from an earlier request.
     *
     * @throws MissingException if a row is a new signal, or no earlier request has its bytes
     */
    List<Stored> copy(Connection connection, List<SignalRow> rows, Optional<Term> term) throws SQLException {
        var outcomes = transaction.store(
                connection, rows.stream().map(SignalRow::withoutBody).toList(), term);
        var missing = new ArrayList<UUID>();
        var resent = new ArrayList<SignalRow>();
        for (int i = 0; i < rows.size(); i++) {
            switch (outcomes.get(i)) {
                case Stored.Inserted _, Stored.InsertedVariant _ ->
                    missing.add(rows.get(i).id());
                case Stored.Resent _ -> resent.add(rows.get(i));
                case Stored.SameBody _, Stored.DifferentBody _ -> {}
            }
        }
        if (missing.isEmpty() && !resent.isEmpty()) {
            missing.addAll(SignalColumns.bindKeys(FILL_FROM_COPIES, group, resent)
                    .with("ids", SignalColumns.ids(resent))
                    .with(
                            "hashes",
                            Sql.column(
                                    resent,
                                    byte[][]::new,
                                    row -> Sha256.of(row.signal().body().bytes())))
                    .query(connection, result -> result.getObject("id", UUID.class)));
        }
        if (!missing.isEmpty()) {
            throw new MissingException(missing);
        }
        return outcomes;
    }
}
