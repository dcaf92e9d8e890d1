package io.incumbent.webhook.intake.write;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.webhook.intake.resend.RequestKey;
import io.incumbent.webhook.intake.resend.ResendPlan;
import io.incumbent.webhook.signal.SignalIds;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Turns a request that was acknowledged as a resend into a signal, once the request that it seemed to repeat has turned
 * out to be successful. The signal keeps its time of arrival. It is dead-lettered if it can no longer be delivered in
 * time or in order.
 */
@Singleton
class LateSignals {
    private static final Log LOG = Log.of(LateSignals.class);

    private static final String FILE = "webhook/late_signals.sql";
    private static final SqlStatement LOCK_FIRST_PENDING = SqlStatement.load(FILE, "lock_first_pending");
    private static final SqlStatement INSERT = SqlStatement.load(FILE, "insert");

    private static final String CAUSE = "not delivered: the webhook was first taken for a resend, and ";
    private static final String TOO_LATE = CAUSE + "was recognized as a separate event only after the retry period";
    private static final String OVERTAKEN = CAUSE + "a later signal with the same ordering key has begun";

    /** The search for later signals selects them by ID, which contains the time on an instance's own clock. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

    /** Keeps that search well within the transaction's time limit. */
    private static final int MAX_SCANNED_SIGNALS = 50_000;

    private record Inserted(Optional<String> orderingKey, Optional<String> error) {}

    private final InstanceIdentity identity;
    private final ArrivalOrder order;

    LateSignals(InstanceIdentity identity, ArrivalOrder order) {
        this.identity = identity;
        this.order = order;
    }

    /** Inserts the signal. If it has an ordering key, the caller must have locked the order of its source. */
    void insert(Connection connection, ResendPlan.LateSignal late) throws SQLException {
        var request = late.request();
        var arrivedAt = late.signal().time();
        var insert = bind(INSERT, request)
                .with("instance", identity.instance())
                .with("arrived_at", arrivedAt)
                .with("period_ms", request.fingerprint().resends().period())
                .with("scan_from", SignalIds.lowerBound(arrivedAt.minus(MAX_CLOCK_SKEW)))
                .with("scan_limit", MAX_SCANNED_SIGNALS)
                .with("too_late", TOO_LATE)
                .with("overtaken", OVERTAKEN);
        var inserted = bind(LOCK_FIRST_PENDING, request)
                .then(insert)
                .queryFirst(
                        connection,
                        row -> new Inserted(Sql.optionalString(row, "ordering_key"), Sql.optionalString(row, "detail")))
                .orElse(null);
        if (inserted == null) {
            return; // An operator has just deleted the signal that the request seemed to repeat, and its copies.
        }
        if (inserted.error().isPresent()) {
            LOG.warn(LogMessage.of("signal dead-lettered")
                    .with("cause", "late")
                    .with("signal", late.signal().id())
                    .withQuoted("error", inserted.error().get()));
        } else if (inserted.orderingKey().isPresent()) {
            order.reorder(request.source(), List.of(inserted.orderingKey().get()), arrivedAt)
                    .execute(connection);
        }
    }

    private SqlStatement bind(SqlStatement statement, RequestKey request) {
        return statement
                .with("group_name", identity.group())
                .with("source", request.source())
                .with("key", request.text());
    }
}
