package io.incumbent.election.status;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.status.InstanceStatus.Role;
import io.incumbent.election.status.StatusReader.HistoryEntry;
import io.incumbent.platform.logging.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Measures and describes periods without a leader.
 *
 * <p>The moment of a crash is unknown, so the outage is measured from the leader's last renewal. The TTL and the
 * worst-case failover time start at the same point, which makes the three figures comparable. After a graceful release,
 * the outage is measured from the release.
 */
final class Outages {

    private static final String EXPIRED = "expired";
    private static final Set<String> PLANNED = Set.of("stepped_down", "shutdown", "failback", "no_work");

    /** The release reasons that imply that the leader was able to act until it released its term. */
    private static final Set<String> GRACEFUL =
            Set.of("stepped_down", "shutdown", "failback", "no_work", "exited", "failed", "detached", "unhealthy");

    private Outages() {}

    static boolean isGap(Entry entry) {
        return entry.kind().equals(LeadershipQueries.GAP);
    }

    static boolean isOpenGap(Entry entry) {
        return isGap(entry) && entry.to() == null;
    }

    /**
     * Adds the outage to a history entry. The cause of a gap is not stored until the gap ends, so an open gap takes it
     * from the current state. An idle gap, which lies between two runs of a job, is an outage only while it is open and
     * an instance is failing to become the leader.
     *
     * @param snapshot the current state of the group, which is needed only for an open gap
     */
    static HistoryEntry annotate(Entry entry, Optional<GroupSnapshot> snapshot, Optional<LeadershipState> local) {
        if (!isGap(entry)) {
            return new HistoryEntry(entry, null);
        }
        var term = snapshot.flatMap(GroupSnapshot::term).filter(row -> row.term() == entry.term());
        boolean isOngoing = isOpenGap(entry)
                && term.isPresent()
                && new Roles(snapshot.orElseThrow(), local).leader().isEmpty();
        if (!isOngoing) {
            return new HistoryEntry(entry, entry.idle() ? null : of(entry));
        }
        var group = snapshot.orElseThrow();
        if (entry.idle() && !JobActivity.needsLeader(term.orElseThrow(), group, local)) {
            return new HistoryEntry(entry, null);
        }
        var cause = Blocker.current(term, local).map(Blocker::code).orElse(entry.cause());
        return new HistoryEntry(entry.asOutage(cause), ongoing(term.orElseThrow(), group, local));
    }

    /** Returns the outage that a gap in the history represents. */
    static Outage of(Entry gap) {
        var releaseReason = Optional.ofNullable(gap.releaseReason());
        // The stored cause is either a condition that blocked the election (a blocker), or why the term ended.
        var cause = Objects.requireNonNullElse(gap.cause(), EXPIRED);
        var blocker = Blocker.fromCode(cause);
        var gapLength = Duration.ofNanos(Math.round(gap.seconds() * 1e9));
        boolean graceful = releaseReason.filter(GRACEFUL::contains).isPresent();
        var from = graceful ? gap.from() : Objects.requireNonNullElse(gap.lastRenewed(), gap.from());
        var end = Objects.requireNonNullElseGet(gap.to(), () -> gap.from().plus(gapLength));
        boolean ongoing = gap.to() == null;

        // If the stored cause is a blocker and there is no release reason, assume that the term expired.
        var lossReason = releaseReason.orElse(blocker.isPresent() ? EXPIRED : cause);
        var description = describe(gap.instance(), lossReason, blocker, /* holderIsRunning= */ false, ongoing);
        if (!ongoing && cause.equals(EXPIRED) && gapLength.compareTo(Timing.TAKEOVER_ALLOWANCE) > 0) {
            description += ", and there was no leader for another %s after its term expired"
                    .formatted(DurationText.of(gapLength));
        }
        return new Outage(from, gap.to(), millisBetween(from, end), ongoing, isPlanned(releaseReason), description);
    }

    /** Returns the outage of a group that has no leader, given its latest term. */
    static Outage ongoing(TermRow term, GroupSnapshot snapshot, Optional<LeadershipState> local) {
        var gracefulRelease = gracefulRelease(term);
        var from = gracefulRelease.orElse(term.renewedAt());
        var roles = new Roles(snapshot, local);
        boolean holderIsRunning = snapshot.instance(term.instance())
                .filter(row -> roles.roleOf(row) == Role.SUSPENDED)
                .isPresent();
        var lossReason = term.releaseReason().orElse(EXPIRED);
        var blocker = Blocker.current(Optional.of(term), local);
        var description = describe(term.instance(), lossReason, blocker, holderIsRunning, /* ongoing= */ true);
        boolean planned = gracefulRelease.isPresent() && isPlanned(term.releaseReason());
        return new Outage(from, null, millisBetween(from, snapshot.now()), /* ongoing= */ true, planned, description);
    }

    /** A leader that releases a term after it has expired had already stopped acting, so that is not graceful. */
    private static Optional<Instant> gracefulRelease(TermRow term) {
        boolean hasGracefulReason =
                term.releaseReason().filter(GRACEFUL::contains).isPresent();
        return term.releasedAt().filter(at -> hasGracefulReason && !at.isAfter(Roles.expiry(term)));
    }

    private static boolean isPlanned(Optional<String> releaseReason) {
        return releaseReason.filter(PLANNED::contains).isPresent();
    }

    private static long millisBetween(Instant from, Instant to) {
        return Math.max(1, Duration.between(from, to).toMillis());
    }

    private static String describe(
            String instance, String lossReason, Optional<Blocker> blocker, boolean holderIsRunning, boolean ongoing) {
        // An expired term suggests a crash, unless the holder still runs or something else kept it from renewing.
        boolean mayBeRunning =
                holderIsRunning || blocker.filter(Blocker::preventsRenewal).isPresent();
        var loss = switch (lossReason) {
            case EXPIRED -> mayBeRunning ? "could not renew its lease" : "crashed or lost connectivity";
            case "crashed" -> "crashed";
            case "shutdown" -> "shut down";
            case "stepped_down" -> "stepped down";
            case "failback" -> "handed over to an instance of higher priority";
            case "no_work" -> "handed over because it had neither a program nor a session socket";
            case "exited" -> "stepped down because its program exited";
            case "failed" -> "stepped down because its work failed";
            case "detached" -> "stepped down because its application session ended";
            case "unhealthy" -> "stepped down because its application was unhealthy";
            case "superseded" -> "was superseded by a higher term";
            case "unverified" -> "could not verify its term";
            case "split_brain" -> "lost leadership because the stores disagreed";
            default -> "lost leadership (" + lossReason.replace('_', ' ') + ")";
        };
        return InstanceStatus.shortName(instance) + " " + loss
                + blocker.map(condition -> ", and " + condition.describe(ongoing))
                        .orElse("");
    }
}
