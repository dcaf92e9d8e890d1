package io.incumbent.check.store;

import io.incumbent.check.Result;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Compares this configuration with the running instances of its election group. */
record GroupChecks(InstanceIdentity identity, Timing timing) {

    private static final String INSTANCES = "group.instances";
    private static final String SETTINGS = "group.settings";

    /** Skips draining standbys, because a stopped instance stays listed as draining until its heartbeat is stale. */
    private static final String SELECT_RUNNING = """
            SELECT group_name, instance, version,
                   (1000 * extract(epoch FROM ttl))::bigint AS ttl,
                   (1000 * extract(epoch FROM margin))::bigint AS margin,
                   (1000 * extract(epoch FROM heartbeat))::bigint AS renew_interval
              FROM instances WHERE NOT stale AND (candidacy <> 'draining' OR is_leader) ORDER BY group_name, instance
            """;

    /** A running instance. Its timing settings are empty if its version of Incumbent does not register them. */
    private record Instance(
            String group,
            String id,
            String version,
            Optional<String> ttl,
            Optional<String> margin,
            Optional<String> renewInterval) {}

    List<Result> run(Connection connection) throws SQLException {
        if (!identity.hasGroup()) {
            return List.of(Result.skipped(INSTANCES, "No group is named."));
        }
        var all = Sql.query(
                connection,
                SELECT_RUNNING,
                row -> new Instance(
                        row.getString("group_name"),
                        row.getString("instance"),
                        row.getString("version"),
                        duration(row, "ttl"),
                        duration(row, "margin"),
                        duration(row, "renew_interval")));
        var members = all.stream()
                .filter(instance -> instance.group().equals(identity.group()))
                .toList();
        if (members.isEmpty()) {
            return List.of(emptyGroup(all));
        }
        var running = "Running in group %s: %s.".formatted(identity.group(), join(members, Instance::id));
        var results = new ArrayList<>(List.of(Result.ok(INSTANCES, running)));
        results.addAll(compareSettings(members));
        return List.copyOf(results);
    }

    private List<Result> compareSettings(List<Instance> members) {
        var results = new ArrayList<Result>();
        results.addAll(compare(members, "incumbent.election.ttl", timing.ttl(), Instance::ttl));
        results.addAll(compare(members, "incumbent.election.margin", timing.margin(), Instance::margin));
        results.addAll(
                compare(members, "incumbent.election.renew-interval", timing.renewInterval(), Instance::renewInterval));
        var otherVersions = differences(members, identity.version(), instance -> Optional.of(instance.version()));
        if (!otherVersions.isEmpty()) {
            results.add(
                    Result.ok(SETTINGS, "This is version %s, and %s.".formatted(identity.version(), otherVersions)));
        }
        if (results.isEmpty()) {
            results.add(Result.ok(SETTINGS, "All instances have this TTL, margin, renewal interval and version."));
        }
        return results;
    }

    /** Returns the highest number of online Redis replicas that an instance of the group has recorded. */
    int redisReplicas(Connection connection) throws SQLException {
        return Sql.queryOne(
                connection,
                "SELECT max(redis_replicas) FROM instance_metadata WHERE group_name = ?",
                row -> row.getInt(1),
                identity.group());
    }

    private Result emptyGroup(List<Instance> others) {
        // Other groups may indicate a misspelled group name. This is only a hint, because groups may share a database.
        var hint = others.isEmpty() ? "" : " These other groups have instances: " + join(others, Instance::group) + ".";
        return Result.ok(INSTANCES, "No instance is running in group " + identity.group() + "." + hint);
    }

    private static List<Result> compare(
            List<Instance> members, String key, Duration own, Function<Instance, Optional<String>> setting) {
        var value = ConfigRules.formatDuration(own);
        var others = differences(members, value, setting);
        if (others.isEmpty()) {
            return List.of();
        }
        var fix = "Set " + key + " to the same value on all instances, so that failover times are predictable.";
        return List.of(Result.warning(SETTINGS, "%s is %s here, but %s.".formatted(key, value, others), fix));
    }

    /** Lists the members with another value, as in "web-1 has 5s, web-2 has 6s". The text is empty if all agree. */
    private static String differences(
            List<Instance> members, String own, Function<Instance, Optional<String>> setting) {
        var found = new StringJoiner(", ");
        for (var member : members) {
            var value = setting.apply(member).orElse(own);
            if (!value.equals(own)) {
                found.add(member.id() + " has " + value);
            }
        }
        return found.toString();
    }

    private static String join(List<Instance> instances, Function<Instance, String> field) {
        return instances.stream().map(field).distinct().collect(Collectors.joining(", "));
    }

    private static Optional<String> duration(ResultSet row, String column) throws SQLException {
        long millis = row.getLong(column);
        return row.wasNull() ? Optional.empty() : Optional.of(ConfigRules.formatDuration(Duration.ofMillis(millis)));
    }
}
