package io.incumbent.election.postgres;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkKind;
import io.incumbent.election.protocol.Event.Member;
import io.incumbent.election.store.GroupWork;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.Poll.ActiveCommands.Pause;
import io.incumbent.election.store.Poll.ActiveCommands.StepDown;
import io.incumbent.election.store.Poll.Membership;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.Rank;
import io.incumbent.election.store.StoreError;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads the operator commands and the state of the other instances, and records rejected commands.
 *
 * @param listsMembers whether the leader also reads the instances whose consent it needs for a ride-through
 * @param storeError supplies the result of this instance's store check, which each poll publishes
 */
record PollQuery(
        InstanceIdentity identity, WorkKind workKind, boolean listsMembers, Supplier<Optional<StoreError>> storeError) {

    private static final String FILE = "election/poll.sql";
    private static final SqlStatement POLL = SqlStatement.load(FILE, "poll").expendable();
    private static final SqlStatement REJECT_COMMAND = SqlStatement.load(FILE, "reject_command");

    Poll poll(Connection connection, Set<Long> rejectedCommands, Optional<String> nominee) throws SQLException {
        // There is one row per pending step-down command, or one row without an ID if there is none. All other columns
        // are the same in every row. The mapper accumulates the commands, so the result for the last row is complete.
        var stepDowns = new ArrayList<StepDown>();
        Sql.RowMapper<Poll> mapper = row -> {
            if (row.getLong("id") > 0) {
                stepDowns.add(readStepDown(row));
            }
            var failures = FailureTable.read(row);
            boolean hasMembers = listsMembers && row.getBoolean("holds_term");
            return new Poll(
                    readCommands(row, stepDowns),
                    readPeers(row, failures),
                    failures.getOrDefault(identity.instance(), RecentFailures.NONE),
                    row.getLong("last_saved_failure"),
                    hasMembers ? Optional.of(readMembership(row)) : Optional.empty());
        };
        var error = storeError.get();
        var rejectedIds = rejectedCommands.stream().map(String::valueOf).collect(Collectors.joining(","));
        return POLL.with("group_name", identity.group())
                .with("instance", identity.instance())
                .with("rejected_commands", rejectedIds)
                .with("nominee", nominee.orElse(""))
                .with("lists_members", listsMembers)
                .with("failing_store", error.map(StoreError::store).orElse(""))
                .with("store_error", error.map(StoreError::code).orElse(""))
                .query(connection, mapper)
                .getLast();
    }

    int rejectCommand(Connection connection, long commandId, String reason) throws SQLException {
        return REJECT_COMMAND.with("id", commandId).with("reason", reason).execute(connection);
    }

    private static StepDown readStepDown(ResultSet row) throws SQLException {
        return new StepDown(
                row.getLong("id"),
                new Term(row.getLong("term")),
                Sql.optionalString(row, "successor"),
                row.getBoolean("expired"),
                row.getBoolean("forced"));
    }

    private static ActiveCommands readCommands(ResultSet row, List<StepDown> stepDowns) throws SQLException {
        var reason = Sql.optionalString(row, "reason");
        return new ActiveCommands(
                Sql.optionalInstant(row, "paused_at").map(pausedAt -> new Pause(pausedAt, reason)),
                row.getBoolean("cordoned"),
                Duration.ofMillis(row.getLong("cooldown_millis")),
                List.copyOf(stepDowns));
    }

    private Peers readPeers(ResultSet row, Map<String, RecentFailures> failures) throws SQLException {
        var instances = (String[]) row.getArray("standby_instances").getArray();
        var priorities = (Integer[]) row.getArray("standby_priorities").getArray();
        var work = new GroupWork(workKind, InstanceTable.readWorkKinds(row));
        var standbys = new TreeMap<String, Rank>();
        for (int i = 0; i < instances.length; i++) {
            standbys.put(
                    instances[i],
                    new Rank(
                            priorities[i],
                            failures.getOrDefault(instances[i], RecentFailures.NONE),
                            work.lacksWork(instances[i])));
        }
        return new Peers(
                standbys,
                row.getBoolean("standby_is_locked"),
                row.getBoolean("holder_may_resume"),
                row.getBoolean("awaiting_successor"),
                row.getBoolean("reserved_for_self"),
                Sql.optionalString(row, "handover_message"),
                work);
    }

    private static Membership readMembership(ResultSet row) throws SQLException {
        var members = readMembers(row);
        var prospectNames = (String[]) row.getArray("member_prospects").getArray();
        var prospects = new TreeMap<String, Membership.Prospect>();
        for (int i = 0; i < prospectNames.length; i++) {
            prospects.put(members.get(i).instance(), Membership.Prospect.valueOf(prospectNames[i]));
        }
        return new Membership(members, prospects, row.getInt("redis_replicas"));
    }

    private static List<Member> readMembers(ResultSet row) throws SQLException {
        var instances = (String[]) row.getArray("member_instances").getArray();
        var heartbeats = (String[]) row.getArray("member_heartbeats").getArray();
        var silenceMillis = (Long[]) row.getArray("member_silence_millis").getArray();
        var stopped = (Boolean[]) row.getArray("members_stopped").getArray();
        return IntStream.range(0, instances.length)
                .mapToObj(i -> new Member(instances[i], heartbeats[i], Duration.ofMillis(silenceMillis[i]), stopped[i]))
                .toList();
    }
}
