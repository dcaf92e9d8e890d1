package io.incumbent.webhook.dispatch.queue;

import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.dispatch.queue.OutcomeStatement.OrderingKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/** Finds and dead-letters expired signals that have an ordering key, without claiming them. */
final class ExpiryStatement {

    static final int BATCH_SIZE = 1_000;

    private static final String FILE = "webhook/expiry.sql";
    private static final SqlStatement SELECT_EXPIRED = SqlStatement.load(FILE, "select_expired");
    private static final SqlStatement DEAD_LETTER = SqlStatement.load(FILE, "dead_letter");

    private ExpiryStatement() {}

    /** @param age how long ago the signal was stored */
    record Expired(UUID signal, Duration age, MaxAge maxAge) {}

    /** Returns up to {@link #BATCH_SIZE} expired signals of the given sources. */
    static List<Expired> find(Connection connection, InstanceIdentity identity, Map<String, MaxAge> maxAges)
            throws SQLException {
        var sources = List.copyOf(maxAges.entrySet());
        return SELECT_EXPIRED
                .with("group_name", identity.group())
                .with("instance", identity.instance())
                .with("sources", Sql.column(sources, String[]::new, Map.Entry::getKey))
                .with("max_ages_ms", Sql.column(sources, Long[]::new, source -> millis(source.getValue())))
                .with("limit", BATCH_SIZE)
                .withGenericPlan()
                .query(
                        connection,
                        row -> new Expired(
                                row.getObject("signal", UUID.class),
                                Duration.ofMillis(row.getLong("age_millis")),
                                sources.get(row.getInt("n") - 1).getValue()));
    }

    /**
     * Dead-letters the signals that are still waiting, in the caller's transaction.
     *
     * @param term the term that fences the transaction, or empty if it is not fenced
     * @param onDue receives the due time of each signal that becomes claimable
     * @return the outcomes that were recorded
     */
    static Map<ClaimHandle, Outcome> deadLetter(
            Connection connection,
            InstanceIdentity identity,
            Optional<Term> term,
            List<Expired> signals,
            Consumer<Instant> onDue)
            throws SQLException {
        var outcomes = signals.stream()
                .map(signal -> signal.maxAge().expired(signal.age()))
                .toList();
        var finishedKeys = new TreeSet<>(OrderingKey.LOCK_ORDER);
        var recorded = new HashMap<ClaimHandle, Outcome>();
        DEAD_LETTER
                .with("instance", identity.instance())
                .with("term", term.map(Term::number))
                .with("signals", Sql.column(signals, UUID[]::new, Expired::signal))
                .with("max_ages_ms", Sql.column(signals, Long[]::new, signal -> millis(signal.maxAge())))
                .with("details", Sql.column(outcomes, String[]::new, Outcome::detail))
                .onEachRow(row -> {
                    finishedKeys.add(new OrderingKey(row.getString("source"), row.getString("ordering_key")));
                    var handle = new ClaimHandle(
                            row.getObject("signal", UUID.class), identity.instance(), row.getInt("attempt"));
                    recorded.put(handle, outcomes.get(row.getInt("n") - 1));
                })
                .run(connection);
        OutcomeStatement.unblockNext(connection, identity.group(), List.copyOf(finishedKeys), onDue);
        return recorded;
    }

    private static Long millis(MaxAge maxAge) {
        return maxAge.value().toMillis();
    }
}
