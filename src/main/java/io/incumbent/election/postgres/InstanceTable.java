package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkKind;
import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.RideThroughReport;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.GroupWork;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.election.work.WorkTracker.WorkStart;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * The statements for the {@code instance_metadata} table, and for cleaning up after crashed instances.
 *
 * @param maxConnections the number of PostgreSQL connections to reserve for this instance
 */
public record InstanceTable(
        InstanceIdentity identity,
        Timing timing,
        Duration staleAfter,
        IntSupplier maxConnections,
        Advertisement advertisement) {

    /** Release 0.1.0 notices a crash within one TTL only if the instance's {@code nonce} has this prefix. */
    static final String FREQUENT_HEARTBEATS_PREFIX = "frequent-heartbeats:";

    private static final String FILE = "election/instance_metadata.sql";
    private static final SqlStatement REGISTER = SqlStatement.load(FILE, "register");
    private static final SqlStatement UPSERT = SqlStatement.load(FILE, "upsert");
    private static final SqlStatement LIST_STANDBYS = SqlStatement.load(FILE, "list_standbys");

    private static final String CRASHED_FILE = "election/crashed_instances.sql";
    private static final SqlStatement RELEASE_CRASHED = SqlStatement.load(CRASHED_FILE, "release");
    private static final SqlStatement EXPIRE_SIGNAL_CLAIMS = SqlStatement.load(CRASHED_FILE, "expire_signal_claims");

    /**
     * Registers this instance. This is idempotent, because a retry after a lost response finds its own nonce.
     *
     * @return the ID of the database, or empty if another process has registered this instance ID
     */
    Optional<String> register(Connection connection) throws SQLException {
        return withRow(REGISTER).queryFirst(connection, row -> row.getString(1));
    }

    SqlStatement heartbeat() {
        return upsert(/* isHeartbeat= */ true, /* releasedBid= */ 0);
    }

    /** Returns a statement that marks the bid and all earlier ones as released. */
    SqlStatement markReleased(Bid bid) {
        return upsert(/* isHeartbeat= */ false, bid.number());
    }

    private SqlStatement upsert(boolean isHeartbeat, long releasedBid) {
        var work = advertisement.eligibility().work();
        var start = work.start();
        var rideThrough = advertisement.rideThrough();
        return withRow(UPSERT)
                .with("work", work.state().map(WorkState::code).orElse(""))
                .with("work_is_stable", work.current().isStable())
                .with("work_starting_ms", millisOrAbsent(start.map(WorkStart::elapsed)))
                .with("work_start_timeout_ms", millisOrAbsent(start.flatMap(WorkStart::timeout)))
                .with(
                        "ride_through_state",
                        rideThrough.state().map(RideThroughReport.State::code).orElse(""))
                .with("ride_through_warning", rideThrough.warning().orElse(""))
                .with("redis_replicas", rideThrough.redisReplicas())
                .with("is_heartbeat", isHeartbeat)
                .with("released_bid", releasedBid)
                .with("handover_message", advertisement.handoverMessage().orElse(""));
    }

    /** Returns -1 for an empty duration, which the statement stores as NULL. */
    private static long millisOrAbsent(Optional<Duration> duration) {
        return duration.map(Duration::toMillis).orElse(-1L);
    }

    /** Records that this instance is about to step down, and lists its possible successors. */
    Standbys announceStepDown(Connection connection, Term term) throws SQLException {
        var confirmed = new ArrayList<String>();
        var priorities = new HashMap<String, Integer>();
        var failures = new HashMap<String, RecentFailures>();
        var kinds = new HashMap<String, WorkKind>();
        Sql.RowMapper<String> readInstance = row -> {
            kinds.putAll(readWorkKinds(row));
            failures.putAll(FailureTable.read(row));
            var instance = row.getString("instance");
            if (row.getBoolean("confirmed")) {
                confirmed.add(instance);
            }
            priorities.put(instance, row.getInt("priority"));
            return instance;
        };
        var standbys = heartbeat()
                .then(LIST_STANDBYS
                        .with("group_name", identity.group())
                        .with("instance", identity.instance())
                        .with("term", term.number()))
                .query(connection, readInstance);
        return new Standbys(confirmed, standbys, priorities, failures, new GroupWork(advertisement.workKind(), kinds));
    }

    /** Reads the kinds of work of the other live instances. */
    static Map<String, WorkKind> readWorkKinds(ResultSet row) throws SQLException {
        var instances = (String[]) row.getArray("live_instances").getArray();
        var keys = (String[]) row.getArray("work_kinds").getArray();
        var kinds = new HashMap<String, WorkKind>();
        for (int i = 0; i < instances.length; i++) {
            kinds.put(instances[i], WorkKind.ofCode(Optional.ofNullable(keys[i])));
        }
        return kinds;
    }

    /** Releases the term of crashed instances. Only this cleanup writes to the rows of another instance. */
    void releaseCrashed(Connection connection, List<String> instances) throws SQLException {
        withCrashed(RELEASE_CRASHED, instances).execute(connection);
    }

    /** Expires the signal claims of crashed instances, and returns the number of signals that were requeued. */
    int expireSignalClaims(Connection connection, List<String> instances) throws SQLException {
        return withCrashed(EXPIRE_SIGNAL_CLAIMS, instances).execute(connection);
    }

    private SqlStatement withCrashed(SqlStatement statement, List<String> instances) {
        return statement.with("group_name", identity.group()).with("instances", instances.toArray(String[]::new));
    }

    private SqlStatement withRow(SqlStatement statement) {
        return statement
                .with("instance", identity.instance())
                .with("group_name", identity.group())
                .with("hostname", identity.hostname())
                .with("version", identity.version())
                .with("name", identity.name())
                .with("nonce", FREQUENT_HEARTBEATS_PREFIX + identity.nonce())
                .with("candidacy", advertisement.candidacy())
                .with("priority", advertisement.priority())
                .with("work_kind", advertisement.workKind().code())
                .with("address", advertisement.address().orElse(""))
                .with("can_consent", advertisement.rideThrough().canConsent())
                .with(
                        "ride_through_obstacle",
                        advertisement.rideThrough().obstacle().orElse(""))
                .with("connections_max", maxConnections.getAsInt())
                .with("stale_after_ms", staleAfter)
                .with("ttl_ms", timing.ttl())
                .with("margin_ms", timing.margin())
                .with("renew_interval_ms", timing.renewInterval());
    }
}
