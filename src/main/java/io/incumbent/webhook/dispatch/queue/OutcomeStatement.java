package io.incumbent.webhook.dispatch.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;

import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Records the outcomes of claims that are still held. */
final class OutcomeStatement {

    private static final String FILE = "webhook/claimed_signals.sql";
    private static final SqlStatement COMPLETE = SqlStatement.load(FILE, "complete");
    private static final SqlStatement UNBLOCK_AFTER_COMPLETED = SqlStatement.load(FILE, "unblock_after_completed");
    private static final SqlStatement SETTLE = SqlStatement.load(FILE, "settle");
    private static final SqlStatement ALREADY_SETTLED = SqlStatement.load(FILE, "already_settled");
    private static final SqlStatement UNBLOCK_NEXT = SqlStatement.load(FILE, "unblock_next");

    private OutcomeStatement() {}

    /** An ordering key, which is scoped to its source. */
    record OrderingKey(String source, String name) {

        /** The order in which a transaction unblocks keys, so that two transactions do not deadlock. */
        static final Comparator<OrderingKey> LOCK_ORDER =
                comparing(OrderingKey::source).thenComparing(OrderingKey::name);
    }

    /**
     * Returns the statement that records successful deliveries. It takes one round trip, which is also one transaction
     * in autocommit mode.
     *
     * @param onSettled receives each claim that was still held, or had already been completed
     * @param onDue receives the earliest due time of the signals that become claimable
     */
    static SqlStatement complete(
            String group,
            Map<ClaimHandle, Outcome> outcomes,
            Consumer<ClaimHandle> onSettled,
            Consumer<Instant> onDue) {
        var handles = ClaimHandles.of(outcomes.keySet());
        var batch = handles.list().stream().map(outcomes::get).toList();
        return handles.bindTo(COMPLETE, group)
                .with("details", details(batch))
                .then(handles.bindTo(UNBLOCK_AFTER_COMPLETED, group))
                .withGenericPlan()
                .onEachRow(row -> {
                    onSettled.accept(handles.handleForRow(row));
                    Sql.optionalInstant(row, "due_at").ifPresent(onDue);
                });
    }

    /**
     * Records outcomes other than completion in the caller's transaction, without committing it.
     *
     * @param term the term that fences the transaction, or empty if it is not fenced. The outcomes are recorded only
     *     for claims that were made under this term or that this instance owns.
     * @param onDue receives the due time of each signal that these outcomes make claimable
     * @return the claims that were still held, or whose outcome an earlier call had already recorded
     */
    static Set<ClaimHandle> settle(
            Connection connection,
            InstanceIdentity identity,
            Optional<Term> term,
            Map<ClaimHandle, Outcome> outcomes,
            Consumer<Instant> onDue)
            throws SQLException {
        var group = identity.group();
        var handles = ClaimHandles.of(outcomes.keySet());
        var batch = handles.list().stream().map(outcomes::get).toList();
        var finishedKeys = new TreeSet<>(OrderingKey.LOCK_ORDER);
        var settled = new HashSet<>(handles.bindTo(SETTLE, group)
                .with("term", term.map(Term::number))
                .with("instance", identity.instance())
                .with("outcomes", Sql.column(batch, String[]::new, Outcome::code))
                .with("delays_ms", Sql.column(batch, Long[]::new, OutcomeStatement::delayMillis))
                .with("details", details(batch))
                .query(connection, row -> {
                    var source = row.getString("source");
                    Sql.optionalString(row, "ended_key")
                            .ifPresent(key -> finishedKeys.add(new OrderingKey(source, key)));
                    Sql.optionalInstant(row, "due_at").ifPresent(onDue);
                    return handles.handleForRow(row);
                }));

        if (!finishedKeys.isEmpty()) {
            unblockNext(connection, group, List.copyOf(finishedKeys), onDue);
        }

        // A claim also counts as settled if an earlier call recorded its outcome but lost the database's response.
        var unmatched = handles.filter(handle -> !settled.contains(handle));
        var codes = Sql.column(unmatched.list().stream().map(outcomes::get).toList(), String[]::new, Outcome::code);
        settled.addAll(unmatched.query(
                connection, unmatched.bindTo(ALREADY_SETTLED, group).with("outcomes", codes)));
        return settled;
    }

    /** Unblocks the first pending signal of each key. */
    static void unblockNext(Connection connection, String group, List<OrderingKey> keys, Consumer<Instant> onDue)
            throws SQLException {
        UNBLOCK_NEXT
                .with("group_name", group)
                .with("sources", Sql.column(keys, String[]::new, OrderingKey::source))
                .with("ordering_keys", Sql.column(keys, String[]::new, OrderingKey::name))
                .query(connection, row -> Sql.optionalInstant(row, "due_at"))
                .forEach(dueAt -> dueAt.ifPresent(onDue));
    }

    /** Encodes the details as UTF-8, which replaces unpaired surrogates. No database encoding can store NUL. */
    private static Object details(List<Outcome> batch) {
        return Sql.column(
                batch,
                byte[][]::new,
                outcome -> outcome.detail().replace('\0', ' ').getBytes(UTF_8));
    }

    private static Long delayMillis(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Failed(var delay, var _) -> delay.toMillis();
            case Outcome.Requeued(var delay) -> delay.toMillis();
            case Outcome.Completed _, Outcome.Dead _ -> 0L;
        };
    }
}
