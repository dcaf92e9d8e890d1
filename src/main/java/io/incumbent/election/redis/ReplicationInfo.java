package io.incumbent.election.redis;

import static io.incumbent.election.redis.InfoFields.parseField;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * What a primary reports in {@code INFO replication}.
 *
 * @param id identifies the replication stream. Offsets from different streams cannot be compared.
 * @param offset the position of the latest write, or zero if the server does not report it
 * @param replicas the replicas that have completed their synchronization
 */
record ReplicationInfo(String id, long offset, List<Replica> replicas) {

    /** A replica reports its offset every second, and Redis measures the time since then in whole seconds. */
    private static final int MAX_LAG_SECONDS = 2;

    private static final Pattern REPLICA_LINE = Pattern.compile("slave\\d+:.*");

    private static final Pattern REPLICATION_ID = Pattern.compile("(?!0+$)[0-9a-f]{40}");

    record Replica(long offset, long lagSeconds) {}

    /** Returns empty unless the text comes from a primary that reports its replicas. */
    static Optional<ReplicationInfo> parse(String info) {
        var connected = parseField(info, "connected_slaves").filter(count -> count.matches("\\d{1,4}"));
        if (connected.isEmpty() || !parseField(info, "role").equals(Optional.of("master"))) {
            return Optional.empty();
        }
        var lines = info.lines().filter(REPLICA_LINE.asMatchPredicate()).toList();
        // A managed service may report only the number of replicas.
        var replicas = lines.isEmpty()
                ? Collections.nCopies(Integer.parseInt(connected.get()), new Replica(0, 0))
                : lines.stream()
                        .filter(line -> line.contains("state=online"))
                        .map(ReplicationInfo::parseReplica)
                        .toList();
        return Optional.of(new ReplicationInfo(
                parseField(info, "master_replid").orElse(""), number(info, "master_repl_offset"), replicas));
    }

    int respondingReplicas() {
        return count(replica -> replica.lagSeconds() <= MAX_LAG_SECONDS);
    }

    /** Returns how many replicas have received everything that the primary had written at an earlier report. */
    int replicasThatReached(ReplicationInfo earlier) {
        return id.equals(earlier.id) && earlier.hasPosition()
                ? count(replica -> replica.offset() >= earlier.offset)
                : 0;
    }

    /** Returns false for a placeholder ID, such as all zeros, from a proxy or another implementation. */
    boolean identifiesServer() {
        return REPLICATION_ID.matcher(id).matches();
    }

    boolean hasPosition() {
        return !id.isEmpty() && offset > 0;
    }

    private int count(Predicate<Replica> condition) {
        return Math.toIntExact(replicas.stream().filter(condition).count());
    }

    /** Parses a line such as {@code slave0:state=online,offset=42,lag=0} by converting it to the format of INFO. */
    private static Replica parseReplica(String line) {
        var fields = line.replace(',', '\n').replace('=', ':');
        return new Replica(number(fields, "offset"), number(fields, "lag"));
    }

    private static long number(String fields, String name) {
        return parseField(fields, name)
                .filter(value -> value.matches("\\d{1,18}"))
                .map(Long::parseLong)
                .orElse(0L);
    }
}
