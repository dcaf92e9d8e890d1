package io.incumbent.election.redis;

/**
 * The names of a group's keys and channel in Redis.
 *
 * @param lease the lease key, whose value is the {@code bid database ttl stamp} of the latest grant
 * @param term a hash with the highest known term ({@code term}, {@code bid}, {@code hostname}, {@code since}, and
 *     {@code database}), a checksum of those fields ({@code check}), the last released bid ({@code left}), and the
 *     messages about consent ({@code request}, {@code request_lease} and {@code replies})
 * @param reserved an expiring key with the successor that may bid first and the total length of its reservation, in the
 *     format {@code instance milliseconds}
 * @param channel the channel for notifications
 */
public record RedisKeys(String lease, String term, String reserved, String channel) {

    public static RedisKeys of(String group) {
        var prefix = "incumbent:{" + group + "}:";
        return new RedisKeys(prefix + "lease", prefix + "term", prefix + "reserved", prefix + "notices");
    }
}
