package io.incumbent.webhook.intake.write;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.FencedStatement;
import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.intake.resend.ResendFilter;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalColumns;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.intake.row.SignalKey.OnBodyMismatch;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.BodyKeyUses.Use;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Inserts batches of signals and detects the ones that are already stored. An idempotency key that is derived from the
 * body is a <em>body key</em>. It can be stored repeatedly, so {@link BodyKeyUses} numbers each <em>use</em> of it.
 *
 * <p>Every instance inserts keys in the same order, so two batches with the same keys cannot deadlock. The signals'
 * delivery rows, in contrast, are inserted in batch order, because their sequence numbers record the order of arrival.
 *
 * <p>A signal that is not inserted is either a duplicate or a conflict. A second statement reads the existing signal,
 * because the insert's snapshot cannot see rows that were committed while it waited for a lock.
 *
 * <p>If a provider reuses an event ID for a different body, the row is inserted as a <em>variant</em>, under a
 * <em>qualified key</em> that includes the digest of its body. Every transaction inserts these keys after all others,
 * which preserves the lock order.
 */
@Singleton
public class IdempotentInsert {

    /** The outcome of storing one row. */
    sealed interface Stored {

        /** Returns the ID of the stored signal. Unless the row was inserted, this is the ID of an earlier signal. */
        UUID id();

        record Inserted(UUID id) implements Stored {}

        /** The row was inserted under a qualified key, because {@code earlierId} has its key and a different body. */
        record InsertedVariant(UUID id, UUID earlierId) implements Stored {}

        /** A signal with the same key and the same body is already stored under {@code id}. */
        record SameBody(UUID id) implements Stored {}

        /** The request has no key, and {@link ResendFilter} has attributed it to the signal {@code id}. */
        record Resent(UUID id) implements Stored {}

        /** A signal with the same key but a different body is already stored under {@code id}. */
        record DifferentBody(UUID id) implements Stored {}
    }

    /** @param blocked whether the signal waits for an earlier one with the same ordering key */
    record NewRow(UUID id, boolean blocked) {}

    private static final String FILE = "webhook/intake.sql";
    private static final SqlStatement INSERT_UNORDERED = SqlStatement.load(FILE, "insert_unordered");
    private static final SqlStatement INSERT_ORDERED = SqlStatement.load(FILE, "insert_ordered");
    private static final SqlStatement SELECT_EXISTING = SqlStatement.load(FILE, "select_existing");

    /**
     * Limits the retries after a race with {@code Retention}, so that storing always terminates. Retention can delete
     * the stored signal between the two statements, in which case the next attempt inserts the duplicate as a new
     * signal. It can also delete the last use of a body key after {@link BodyKeyUses} has read it, in which case
     * nothing is inserted and the next attempt reads the uses again.
     */
    private static final int MAX_ATTEMPTS = 3;

    private static final String SQLSTATE_CANNOT_CONNECT_NOW = "57P03";
    private static final String SQLSTATE_SERIALIZATION_FAILURE = "40001";

    private final InstanceIdentity identity;
    private final BodyKeyUses bodyKeys;

    IdempotentInsert(InstanceIdentity identity, BodyKeyUses bodyKeys) {
        this.identity = identity;
        this.bodyKeys = bodyKeys;
    }

    /**
     * Stores the new signals of a batch in the current transaction of the connection.
     *
     * @param batch the signals in order of arrival
     * @param term the term that fences the transaction, or empty if it is not fenced
     * @return the outcome for each row, in the same order
     */
    public List<Stored> store(Connection connection, List<SignalRow> batch, Optional<Term> term) throws SQLException {
        requireRegistration();
        var outcomes = insertOrFind(connection, batch, term);
        insertVariants(connection, batch, term, outcomes, signal -> signal.key().qualifiedBy(signal.bodyDigest()));
        // A sender may have used the text of a qualified key as an event ID. Such a variant gets a unique key instead.
        insertVariants(connection, batch, term, outcomes, _ -> SignalKey.generated(UUID.randomUUID()));
        return batch.stream().map(row -> requireNonNull(outcomes.get(row.id()))).toList();
    }

    /** Until the instance is registered, another process may have its ID, and the schema may be outdated. */
    void requireRegistration() throws SQLException {
        if (!identity.isRegistered()) {
            throw new SQLTransientException(
                    "this instance cannot store signals until it is registered", SQLSTATE_CANNOT_CONNECT_NOW);
        }
    }

    /** Stores each row whose event ID is taken by a different body under a new key, and updates its outcome. */
    private void insertVariants(
            Connection connection,
            List<SignalRow> rows,
            Optional<Term> term,
            Map<UUID, Stored> outcomes,
            Function<NewSignal, SignalKey> newKey)
            throws SQLException {
        var variants = rows.stream()
                .filter(row -> row.signal().key().onBodyMismatch() == OnBodyMismatch.STORE
                        && outcomes.get(row.id()) instanceof Stored.DifferentBody)
                .map(row -> row.withKey(newKey.apply(row.signal())))
                .toList();
        if (variants.isEmpty()) {
            return;
        }
        for (var variant : insertOrFind(connection, variants, term).entrySet()) {
            var id = variant.getKey();
            var earlierId = requireNonNull(outcomes.get(id)).id();
            boolean inserted = variant.getValue() instanceof Stored.Inserted;
            outcomes.put(id, inserted ? new Stored.InsertedVariant(id, earlierId) : variant.getValue());
        }
    }

    /** Inserts each row or finds the signal that has its key, and returns the outcomes by row ID. */
    private Map<UUID, Stored> insertOrFind(Connection connection, List<SignalRow> batch, Optional<Term> term)
            throws SQLException {
        var outcomes = new HashMap<UUID, Stored>();
        var remaining = batch;
        for (int attempt = 0; !remaining.isEmpty(); attempt++) {
            if (attempt == MAX_ATTEMPTS) {
                throw new SQLTransientException(
                        "signals with these keys are being deleted and stored concurrently",
                        SQLSTATE_SERIALIZATION_FAILURE);
            }
            var uses = bodyKeys.findAndLock(connection, remaining);
            buildInsert(remaining, uses, /* plainInsert= */ false)
                    .run(connection, term)
                    .forEach(row -> outcomes.put(row.id(), new Stored.Inserted(row.id())));
            outcomes.putAll(findExisting(connection, excludeIds(remaining, outcomes.keySet()), uses));
            remaining = excludeIds(remaining, outcomes.keySet());
        }
        return outcomes;
    }

    private static List<SignalRow> excludeIds(List<SignalRow> rows, Set<UUID> excludedIds) {
        return rows.stream().filter(row -> !excludedIds.contains(row.id())).toList();
    }

    /**
     * Returns a statement that inserts the new signals of a batch and returns their rows. The caller must pass any rows
     * that were not inserted to {@link #store}.
     *
     * @param batch rows without a body key. One that may be a resend is inserted only if it is recorded with its ID.
     * @param first a statement to run before the insert
     */
    FencedStatement<NewRow> insertNewStatement(List<SignalRow> batch, Optional<SqlStatement> first) {
        var insert = buildInsert(batch, Map.of(), /* plainInsert= */ true);
        var complete = first.map(insert::after).orElse(insert);
        // Without ordering keys, each lookup can use only one index, so one plan suits all batches.
        return hasOrderingKeys(batch)
                ? complete
                : new FencedStatement<>(
                        complete.statement().andThen(SqlStatement::withGenericPlan), complete.rowMapper());
    }

    private static boolean hasOrderingKeys(List<SignalRow> rows) {
        return rows.stream().anyMatch(row -> row.signal().orderingKey().isPresent());
    }

    private FencedStatement<NewRow> buildInsert(List<SignalRow> rows, Map<UUID, Use> uses, boolean plainInsert) {
        // If the batch has no body keys, the uses are sent as empty arrays and default to 0.
        List<SignalRow> rowsWithUses = uses.isEmpty() ? List.of() : rows;
        var keyed = SignalColumns.bindKeys(
                hasOrderingKeys(rows) ? INSERT_ORDERED : INSERT_UNORDERED, identity.group(), rows);
        var insert = SignalColumns.bindContent(keyed, rows)
                .with("instance", identity.instance())
                .with("ids", SignalColumns.ids(rows))
                .with("digests", SignalColumns.bodyDigests(rows))
                .with("arrival_times", SignalColumns.arrivalTimes(rows))
                .with(
                        "needs_record",
                        Sql.column(rows, Boolean[]::new, row -> (plainInsert && row.mayBeResend()) ? true : null))
                .with("last_uses", useColumn(rowsWithUses, uses, Use::last))
                .with("key_uses", useColumn(rowsWithUses, uses, Use::number));
        return new FencedStatement<>(
                term -> {
                    var bound = insert.with("term", term.map(Term::number));
                    // PostgreSQL's idle timeout keeps running until it has received a complete message, so it could
                    // expire while the large Bind message with the bodies is being sent. An uncached statement starts
                    // with a short Parse message instead.
                    return SignalRow.areLarge(rows) ? bound.uncached() : bound;
                },
                _ -> result -> new NewRow(result.getObject(1, UUID.class), result.getBoolean(2)));
    }

    /** Finds the stored signals that have the same keys as the given rows, and compares their bodies. */
    private Map<UUID, Stored> findExisting(Connection connection, List<SignalRow> rows, Map<UUID, Use> uses)
            throws SQLException {
        if (rows.isEmpty()) {
            return Map.of();
        }

        Sql.RowMapper<Map.Entry<UUID, Stored>> compareBodies = result -> {
            int position = result.getInt(1);
            var storedId = result.getObject(2, UUID.class);
            var storedDigest = result.getBytes(3);
            var row = rows.get(position - 1);
            boolean sameBody = Arrays.equals(storedDigest, row.signal().bodyDigest());
            return Map.entry(row.id(), sameBody ? new Stored.SameBody(storedId) : new Stored.DifferentBody(storedId));
        };
        var outcomes = SignalColumns.bindKeys(SELECT_EXISTING, identity.group(), rows)
                .with("key_uses", useColumn(rows, uses, Use::number))
                .query(connection, compareBodies);
        return outcomes.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static Object useColumn(List<SignalRow> rows, Map<UUID, Use> uses, Function<Use, Integer> field) {
        return Sql.column(rows, Integer[]::new, row -> field.apply(uses.getOrDefault(row.id(), Use.SENDER_KEY)));
    }
}
