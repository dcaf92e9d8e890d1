package io.incumbent.election.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.postgres.LeaseTable.RecentNotifications;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.SyncMeters.Operation;
import java.time.Duration;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Stores the lease in PostgreSQL, for groups that run without Redis. Calls use the election's connection pool. They
 * ignore their timeout parameter, because the caller interrupts a call that times out and the server enforces the call
 * timeout too.
 *
 * <p>While a group switches between lease stores, the leader may hold its lease in Redis. So that a standby still sees
 * that leader, this store adds a rule to {@link LeaseStore}: while another bid holds the term, it rejects probes and
 * bids that have no term, even if the lease is free.
 */
public final class PostgresLease implements LeaseStore {

    private final LeadershipStore store;
    private final ElectionConnections connections;
    private final LeaseTable table;

    public PostgresLease(LeadershipStore store, String group, Duration ttl, Duration reservation) {
        this.store = store;
        this.connections = store.connections();
        this.table = new LeaseTable(group, ttl, reservation);
    }

    @Override
    public LeaseResponse acquire(Bid bid, Optional<LeaderRecord> record, Duration timeout) {
        return connections
                .run(Operation.LEASE, connection -> table.acquire(connection, bid, record))
                .responseTo(bid, record.isPresent());
    }

    @Override
    public boolean release(Bid bid, Optional<String> successor, Duration timeout) {
        return connections.run(Operation.LEASE, connection -> table.release(connection, bid, successor, channel()));
    }

    @Override
    public void publish(Notification notification, Duration timeout) {
        connections.run(connection -> table.publish(connection, notification.text(), channel()));
    }

    @Override
    public LeaseResponse probe(Duration timeout) {
        return connections.run(table::read).responseToProbe().orElse(new LeaseResponse.Reserved(table.reservation()));
    }

    /** Only probes. A probe needs the same privileges as a bid, and {@link LeadershipStore} tests a new login. */
    @Override
    public void checkAccess(Duration timeout) {
        var _ = probe(timeout);
    }

    /** Reads the most recent notifications, for an instance that cannot listen on the {@link #channel}. */
    RecentNotifications readNotifications() {
        return connections.run(table::readNotifications);
    }

    /**
     * Returns the group's notification channel, which is known once this instance has registered. Channels are
     * database-wide, so the name contains the ID of the installation. It contains only a checksum of the group, because
     * a name is limited to 63 bytes.
     */
    public String channel() {
        var checksum = new CRC32();
        checksum.update(table.group().getBytes(UTF_8));
        return "incumbent_%s_%08x".formatted(store.databaseId().replace("-", ""), checksum.getValue());
    }
}
