package io.incumbent.election.redis;

import io.incumbent.election.protocol.LeaseHolder;
import io.smallrye.mutiny.Uni;
import io.vertx.mutiny.redis.client.RedisAPI;
import io.vertx.mutiny.redis.client.Response;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads the lease and the user's permissions. Unlike {@link RedisLease#probe}, it never writes. */
public record LeaseInspection(RedisAPI redis, RedisKeys keys, Duration timeout) {

    /**
     * Returns the denied and the unknown commands, without running any. {@code acl_check_cmd} raises an error for a
     * renamed command. It does not exist before Redis 7.0, in which case the script returns an empty list.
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

    /** Returns the Redis type of the lease key. In a cluster, this also redirects the client to the key's node. */
    public String keyType() {
        return await(redis.type(keys.lease())).toString();
    }

    public String serverInfo() {
        return await(redis.info(List.of())).toString();
    }

    /** Returns {@code INFO replication} as a script receives it, or an empty string if scripts cannot run it. */
    public String replicationInfo() {
        return await(redis.eval(List.of(LeaseScripts.READ_REPLICATION, "1", keys.lease())))
                .toString();
    }

    /** Returns the commands that cannot be used, or empty if the server cannot tell. */
    public Optional<UnavailableCommands> unavailableCommands() {
        var arguments =
                List.of(LIST_UNAVAILABLE_COMMANDS, "3", keys.lease(), keys.term(), keys.reserved(), keys.channel());
        var lists = await(redis.eval(arguments)).getDelegate().stream()
                .map(list -> list.stream().map(String::valueOf).toList())
                .toList();
        return lists.isEmpty()
                ? Optional.empty()
                : Optional.of(new UnavailableCommands(/* denied= */ lists.get(0), /* unknown= */ lists.get(1)));
    }

    /** Fails if the server rejects writes. Nothing is written, because SET XX skips a key that does not exist. */
    public void requireWritable() {
        var _ = await(redis.set(List.of(keys.lease() + ":absent", "", "XX")));
    }

    /** Returns the lease holder as seen by an instance of the given database, or empty if there is no lease. */
    public Optional<LeaseHolder> holder(String databaseId) {
        return switch (keyType()) {
            case "none" -> Optional.empty();
            case "string" ->
                Optional.ofNullable(await(redis.get(keys.lease())))
                        .flatMap(value -> new LeaseValue(value.toString()).holder(databaseId));
            // Another program wrote a key that GET cannot read, so its type is reported as the holder's name.
            case String type -> new LeaseValue("(" + type + ")").holder(databaseId);
        };
    }

    private Response await(Uni<Response> response) {
        return response.await().atMost(timeout);
    }
}
