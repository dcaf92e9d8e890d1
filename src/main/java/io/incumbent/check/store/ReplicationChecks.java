package io.incumbent.check.store;

import io.incumbent.check.Result;
import io.incumbent.election.postgres.RedisOutageCheck;
import io.incumbent.election.postgres.Replication;
import io.incumbent.platform.database.schema.SchemaInspection;
import java.sql.Connection;
import java.sql.SQLException;

/** Checks whether a PostgreSQL failover is safe. In this class, a standby is a PostgreSQL replica. */
final class ReplicationChecks {

    static final String REDIS_OUTAGE = "postgresql.redis-outage";

    static final String TIMELINE = "postgresql.timeline";

    private static final String NAME = "postgresql.replication";

    private ReplicationChecks() {}

    static Result replication(Connection connection) throws SQLException {
        var replication = Replication.read(connection);
        if (replication.isSynchronous()) {
            return synchronous(replication);
        }
        return replication.hasAsynchronousStandby()
                ? Result.warning(
                        NAME,
                        "Replication is asynchronous, so a PostgreSQL failover can lose accepted signals.",
                        "If a standby can be promoted, set synchronous_standby_names. Commits then block while too few"
                                + " standbys are connected; see docs/operations/disaster-recovery.md.")
                : Result.ok(NAME, "No standby is connected.");
    }

    private static Result synchronous(Replication replication) {
        int required = replication.requiredStandbys();
        // Without pg_read_all_stats, the state of a standby is hidden. Such a standby is assumed to be streaming.
        var available = replication.clients().stream()
                .filter(replication::isListed)
                .filter(client -> client.state().map("streaming"::equals).orElse(true))
                .toList();
        var counts = "(required: %d, available: %d)".formatted(required, available.size());
        if (available.size() < required) {
            // This holds even if synchronous_commit is off, because Incumbent always commits synchronously.
            return Result.failed(
                    NAME,
                    "Commits block, because too few of the standbys in synchronous_standby_names are streaming "
                            + counts + ".",
                    "Start the missing standbys, and check that their application_name is listed in: "
                            + replication.standbyNames());
        }
        return available.stream().allMatch(client -> client.state().isPresent())
                ? Result.ok(NAME, "Replication is synchronous " + counts + ".")
                : Result.skipped(
                        NAME,
                        "Enough synchronous standbys are connected " + counts
                                + ", but only a member of pg_monitor or pg_read_all_stats can see whether they have"
                                + " caught up.");
    }

    /** Reports whether the election can detect that a replica has been promoted. */
    static Result timeline(Connection connection) throws SQLException {
        if (Replication.revealsTimeline(connection)) {
            return Result.ok(TIMELINE, "The server reveals its timeline, so the election detects a promotion.");
        }
        var problem = "The server does not reveal its timeline, so the election cannot detect a promotion. If a"
                + " failover loses commits while Redis also loses data, terms can repeat and two leaders can overlap.";
        return Replication.read(connection).hasAsynchronousStandby()
                ? Result.warning(
                        TIMELINE,
                        problem,
                        "Allow this user to execute pg_current_wal_lsn() and pg_walfile_name(). Otherwise, promote only"
                                + " a replica that has all commits; see docs/concepts/guarantees.md.")
                : Result.ok(TIMELINE, problem + " No asynchronous replica is connected.");
    }

    /** Reports whether PostgreSQL is durable enough to be the only store that prevents a second leader. */
    static Result lease(Connection connection, SchemaInspection schema) throws SQLException {
        var replication = Replication.read(connection);
        boolean replicatesAsynchronously = !replication.isSynchronous() && replication.hasAsynchronousStandby();
        return lease(schema.findDurabilityProblems(connection).isEmpty(), replicatesAsynchronously);
    }

    static Result lease(boolean durable, boolean replicatesAsynchronously) {
        var name = "postgresql.lease";
        var mode = "The lease is stored in PostgreSQL";
        if (!durable) {
            return Result.warning(
                    name,
                    mode + ", which can lose commits if its host crashes. Two leaders could then overlap.",
                    "Turn on fsync and full_page_writes.");
        }
        return replicatesAsynchronously
                ? Result.warning(
                        name,
                        mode + ", whose replication is asynchronous. Two leaders could overlap after a PostgreSQL"
                                + " failover.",
                        "If a standby can be promoted, set synchronous_standby_names.")
                : Result.ok(
                        name,
                        mode + ". At most one leader depends on PostgreSQL keeping its commits across a failover.");
    }

    /** Reports whether PostgreSQL alone can prevent a second leader, as riding through a Redis outage requires. */
    static Result redisOutage(Connection connection) throws SQLException {
        return Replication.read(connection).hasAsynchronousStandby()
                ? Result.of(REDIS_OUTAGE, Result.Status.WARNING, RedisOutageCheck.WARNING)
                : Result.ok(
                        REDIS_OUTAGE, "No asynchronous replica is connected, as redis-outage=ride-through requires.");
    }
}
