package io.incumbent.stores;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionFactory;

/**
 * A PostgreSQL primary and its asynchronous replicas, one server in each zone. Patroni performs all failovers, with its
 * default timings: it renews its lock in etcd every 10 seconds, demotes the primary after a renewal has failed for 10
 * seconds, and promotes a replica 30 seconds after the last renewal.
 */
public final class ZonePatroni implements AutoCloseable {

    /** When the former primary stopped accepting connections, and when its successor began to accept writes. */
    public record Failover(Instant demoted, boolean byWatchdog, Instant promoted) {}

    /** Patroni's default: the lock's TTL minus a safety margin of five seconds. */
    private static final Duration WATCHDOG_TIMEOUT = Duration.ofSeconds(25);

    private final List<ZonePatroniMember> members = new ArrayList<>();
    private ZonePatroniMember primary;
    private Instant lockRenewed = Instant.now();

    /** Starts with the primary in the first zone. The servers are stopped when the process group closes. */
    public ZonePatroni(ProcessGroup processes, List<Zone> zones) throws IOException {
        var etcd = new ZoneEtcd(processes, zones);
        primary = new ZonePatroniMember(processes, zones.getFirst(), etcd);
        members.add(primary);
        eventually("Patroni has created the cluster")
                .untilAsserted(() ->
                        assertThat(primary.lockRenewals()).as(this::describe).isPositive());
        for (var zone : zones.subList(1, zones.size())) {
            members.add(new ZonePatroniMember(processes, zone, etcd));
        }
    }

    /** Returns the URL for clients in the zones. It lists all servers, because each may become the primary. */
    public String url() {
        return members.stream()
                .map(ZonePatroniMember::endpoint)
                .collect(joining(",", "jdbc:postgresql://", "/postgres"));
    }

    /** Waits until all other servers have replayed the primary's commits so far, and returns the primary's zone. */
    public Zone awaitReplication() {
        var position = primary.query("SELECT pg_current_wal_flush_lsn()").getFirst();
        var caughtUp = """
                SELECT application_name FROM pg_stat_replication
                WHERE state = 'streaming' AND sync_state = 'async' AND replay_lsn >= '%s'
                """.formatted(position);
        eventually("the PostgreSQL replicas have caught up")
                .untilAsserted(() ->
                        assertThat(primary.query(caughtUp)).as(this::describe).hasSize(members.size() - 1));
        return primary.zone();
    }

    /** Returns just after the next renewal of the leader lock. A primary that is cut off then runs the longest. */
    public void awaitLockRenewal() {
        long renewals = primary.lockRenewals();
        eventually("Patroni renews its lock")
                .untilAsserted(() ->
                        assertThat(primary.lockRenewals()).as(this::describe).isGreaterThan(renewals));
        lockRenewed = Instant.now();
    }

    /**
     * Waits until Patroni has replaced a primary that was partitioned after {@link #awaitLockRenewal}.
     *
     * <p>A busy Patroni can postpone the demotion by a whole cycle, until after the promotion. Its watchdog prevents
     * that by resetting the host. The zones have no watchdog device, so this method stops PostgreSQL in its place.
     */
    public Failover awaitFailover() {
        var watchdogExpiry = lockRenewed.plus(WATCHDOG_TIMEOUT);
        eventually("Patroni demotes the primary, or its watchdog expires")
                .until(() -> !primary.isWritable() || Instant.now().isAfter(watchdogExpiry));
        boolean byWatchdog = primary.isWritable();
        if (byWatchdog) {
            primary.crash();
        }
        var demoted = Instant.now();
        assertThat(writable())
                .as(() -> "the guarantees assume that the former primary stops before the promotion\n" + describe())
                .isEmpty();
        eventually("Patroni promotes a replica")
                .untilAsserted(() -> assertThat(writable()).as(this::describe).hasSize(1));
        primary = writable().getFirst();
        return new Failover(demoted, byWatchdog, Instant.now());
    }

    private List<ZonePatroniMember> writable() {
        return members.stream().filter(ZonePatroniMember::isWritable).toList();
    }

    private String describe() {
        return members.stream().map(ZonePatroniMember::describe).collect(joining("\n"));
    }

    private static ConditionFactory eventually(String condition) {
        return await(condition).atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(250));
    }

    @Override
    public void close() {
        members.forEach(ZonePatroniMember::close);
    }
}
