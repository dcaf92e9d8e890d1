package io.incumbent.election.redis;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseHolder.Origin;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.Notification;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * Wraps the lease store to handle a misconfiguration in which instances with different databases share a group and a
 * Redis server. After detecting such a deployment, this instance does not bid until the lease has been free for one
 * TTL. A leader is therefore always succeeded by an instance that uses the same database.
 *
 * <p>The lease contains the ID of its holder's database, which usually reveals the conflict. A copy of a database has
 * the same ID, so {@link DatabaseCopyDetector} detects that case.
 */
public final class OtherDatabaseGuard implements LeaseStore, TransitionListener {

    private static final Log LOG = Log.of(OtherDatabaseGuard.class);

    private final LeaseStore lease;
    private final String group;
    private final Timing timing;
    private final Ticker ticker;
    private final Eligibility eligibility;
    private final DatabaseCopyDetector copyDetector;

    /** When this instance may bid again after detecting another deployment, or empty if none has been detected. */
    private volatile Optional<Deadline> deferUntil = Optional.empty();

    public OtherDatabaseGuard(LeaseStore lease, String group, Timing timing, Ticker ticker, Eligibility eligibility) {
        this.lease = lease;
        this.group = group;
        this.timing = timing;
        this.ticker = ticker;
        this.eligibility = eligibility;
        this.copyDetector = new DatabaseCopyDetector(timing);
    }

    @Override
    public LeaseResponse acquire(Bid bid, Optional<LeaderRecord> record, Duration timeout) {
        boolean isNewBid = record.isEmpty();
        if (isNewBid && isDeferring()) {
            var response = probe(timeout); // The probe ends the deferral if the lease has been free for long enough.
            if (isDeferring()) {
                return response;
            }
        }
        return lease.acquire(bid, record, timeout);
    }

    @Override
    public LeaseResponse probe(Duration timeout) {
        var response = lease.probe(timeout);
        var until = deferUntil;
        long now = ticker.nanos();
        if (until.isEmpty()) {
            return response;
        }
        // A held lease restarts the deferral. A free lease is reported as reserved until the deferral ends.
        if (response instanceof LeaseResponse.Rejected rejected) {
            defer(deferralDeadline(now));
            return new LeaseResponse.Rejected(
                    asOtherDatabase(rejected.holder()), Term.NONE, rejected.remaining(), rejected.rawValue());
        }
        defer(until.filter(deadline -> !deadline.hasPassed(now)));
        return deferUntil
                .<LeaseResponse>map(deadline -> new LeaseResponse.Reserved(deadline.remaining(now)))
                .orElse(response);
    }

    /** The deferral lasts one TTL, which gives the other deployment enough time to replace or restart its leader. */
    private Optional<Deadline> deferralDeadline(long now) {
        return Optional.of(Deadline.after(timing.ttl(), now));
    }

    private synchronized void defer(Optional<Deadline> until) {
        deferUntil = until;
        eligibility.setDefersToOtherDatabase(until.isPresent());
    }

    private boolean isDeferring() {
        return deferUntil.isPresent();
    }

    private static LeaseHolder asOtherDatabase(LeaseHolder holder) {
        return new LeaseHolder(holder.bid(), Optional.empty(), Origin.OTHER_DATABASE);
    }

    /** Starts the deferral when another deployment is detected, and ends it when this database has a leader. */
    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (event instanceof Event.LeaseResponded(var _, var _, LeaseResponse.Rejected rejected)
                && rejected.holder().origin() == Origin.OTHER_DATABASE) {
            defer(deferUntil.or(() -> deferralDeadline(now))); // RedisRecordLog reports this case.
        }
        if (event instanceof Event.TermRead(var _, var response) && response == ReadResponse.HELD) {
            defer(Optional.empty());
        }
        copyDetector.observe(event, now).ifPresent(holder -> deferToDatabaseCopy(holder, now));
    }

    private void deferToDatabaseCopy(Bid holder, long now) {
        defer(deferralDeadline(now));
        LOG.error(LogMessage.of("this group and Redis server are also used with another database, which is"
                        + " a copy of this one. PostgreSQL has no record of the leader that holds the lease in"
                        + " Redis. This instance will not try to acquire leadership while that leader or one"
                        + " of its successors is active. If PostgreSQL has failed over, its former primary is still"
                        + " running, and either instance may be using it. Stop the former primary. "
                        + RedisRecordLog.SEPARATE_SERVICE_ADVICE)
                .with("key", "incumbent.election.group")
                .with("value", group)
                .with("otherInstance", LogText.sanitizeValue(holder.instance())));
    }

    @Override
    public boolean release(Bid bid, Optional<String> successor, Duration timeout) {
        return lease.release(bid, successor, timeout);
    }

    @Override
    public void checkAccess(Duration timeout) {
        lease.checkAccess(timeout);
    }

    @Override
    public void publish(Notification notification, Duration timeout) {
        lease.publish(notification, timeout);
    }

    /**
     * Returns the lease holder. If another deployment has been detected, the holder is marked as
     * {@link Origin#OTHER_DATABASE} to avoid a false split-brain report.
     */
    @Override
    public Optional<LeaseHolder> holder(Duration timeout) {
        return lease.holder(timeout).map(holder -> isDeferring() ? asOtherDatabase(holder) : holder);
    }
}
