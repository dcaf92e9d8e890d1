package io.incumbent.election.redis;

import io.incumbent.election.protocol.LeaseHolder;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads the lease and the user's permissions. Unlike {@link RedisLease#probe}, it never writes. */
public record LeaseInspection(RedisAPI redis, RedisKeys keys, Duration timeout) {

    /**
     * Tests each command against the ACL without running it, and returns the denied and the unknown commands. Redis 7.0
     * added the function that does this, which raises an error for a command that was renamed.
     */
    private static final String LIST_UNAVAILABLE_COMMANDS = """
            local lease, term, reserved, channel = KEYS[1], KEYS[2], KEYS[3], ARGV[1]
            if not redis.acl_check_cmd then return {} end
            local denied, unknown = {}, {}
            for _, command in ipairs({
                    {'get', lease}, {'set', lease, ''}, {'type', lease}, {'pttl', lease},
                    {'del', lease, term, reserved}, {'hget', term, ''}, {'hset', term, '', ''}, {'hmget', term, ''},
                    {'publish', channel, ''}, {'subscribe', channel}, {'info'}}) do
                local known, allowed = pcall(redis.acl_check_cmd, unpack(command))
                if not known then
                    table.insert(unknown, command[1])
                elseif not allowed then
                    table.insert(denied, command[1])
                end
            end
            return {denied, unknown}
            """;

    /**
     * The commands that Incumbent cannot run on the group's keys.
     *
     * @param denied the commands that the ACL does not allow
     * @param unknown the commands that the server has disabled or renamed
     */
    public record UnavailableCommands(List<String> denied, List<String> unknown) {}

    /** Returns the Redis type of the lease key. In a cluster, this also selects the node for later commands. */
    public String keyType() {
        return redis.type(keys.lease()).await().atMost(timeout).toString();
    }

    public String serverInfo() {
        return redis.info(List.of()).await().atMost(timeout).toString();
    }

    /** Returns {@code INFO replication} as the lease scripts receive it, or an empty string if they do not. */
    public String replicationInfo() {
        return redis.eval(List.of(LeaseScripts.READ_REPLICATION, "1", keys.lease()))
                .await()
                .atMost(timeout)
                .toString();
    }

    /** Returns the commands that cannot be used, or empty if the server cannot tell. */
    public Optional<UnavailableCommands> unavailableCommands() {
        var arguments =
                List.of(LIST_UNAVAILABLE_COMMANDS, "3", keys.lease(), keys.term(), keys.reserved(), keys.channel());
        var lists = redis.eval(arguments).await().atMost(timeout).getDelegate().stream()
                .map(list -> list.stream().map(String::valueOf).toList())
                .toList();
        return lists.isEmpty()
                ? Optional.empty()
                : Optional.of(new UnavailableCommands(/* denied= */ lists.get(0), /* unknown= */ lists.get(1)));
    }

    /** Fails if the server rejects writes. The command changes only an existing key, and this key never exists. */
    public void requireWritable() {
        var _ = redis.set(List.of(keys.lease() + ":absent", "", "XX")).await().atMost(timeout);
    }

    /** Returns the lease holder as seen by an instance of the given database, or empty if there is no lease. */
    public Optional<LeaseHolder> holder(String databaseId) {
        return switch (keyType()) {
            case "none" -> Optional.empty();
            case "string" ->
                Optional.ofNullable(redis.get(keys.lease()).await().atMost(timeout))
                        .flatMap(value -> new LeaseValue(value.toString()).holder(databaseId));
            case String type -> new LeaseValue("(" + type + ")").holder(databaseId);
        };
    }
}
