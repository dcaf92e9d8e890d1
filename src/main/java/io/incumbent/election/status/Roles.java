package io.incumbent.election.status;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.OperatorAction;
import io.incumbent.election.WorkKind;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.InstanceStatus.Role;
import io.incumbent.election.store.StoreError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/** Determines the leader and the role of every instance. */
public final class Roles {

    private static final Duration STORE_ERROR_RETENTION = Duration.ofDays(1);

    private final GroupSnapshot snapshot;
    private final Optional<Leader> leader;

    /** @param local the state of this instance, read after the snapshot, or empty outside of an election */
    public Roles(GroupSnapshot snapshot, Optional<LeadershipState> local) {
        this.snapshot = snapshot;
        this.leader = findLeader(snapshot, local);
    }

    /**
     * An instance knows whether it is the leader itself. For any other instance, PostgreSQL decides: the holder of the
     * latest term is the leader while its leadership validity period may still be running, or while it rides through.
     */
    private static Optional<Leader> findLeader(GroupSnapshot snapshot, Optional<LeadershipState> local) {
        long latestTerm = snapshot.term().map(TermRow::term).orElse(0L);
        var self = local.flatMap(Roles::selfAsLeader);
        if (self.isPresent() && self.get().term() >= latestTerm) {
            return self;
        }
        // This instance is not the leader, so a term that PostgreSQL still lists for it does not count.
        var ownId = local.map(LeadershipState::instance);
        return snapshot.term()
                .filter(term -> term.releasedAt().isEmpty() && !ownId.equals(Optional.of(term.instance())))
                .filter(term -> mayBeValid(term, snapshot) || isRidingThrough(local, term.term()))
                .map(term -> Leader.of(term.instance(), term.hostname(), term.term(), term.electedAt()));
    }

    /** Returns the given instance if it is the verified leader. */
    static Optional<Leader> selfAsLeader(LeadershipState state) {
        return state.term().isPresent() ? state.leader().map(Roles::toLeader) : Optional.empty();
    }

    /** Returns the leader that the given instance knows to be riding through a PostgreSQL outage. */
    static Optional<Leader> ridingLeader(LeadershipState state) {
        return state.ridingThrough() ? state.leader().map(Roles::toLeader) : Optional.empty();
    }

    /** Returns whether the local instance knows that the leader of the given term is riding through. */
    static boolean isRidingThrough(Optional<LeadershipState> local, long term) {
        return local.flatMap(Roles::ridingLeader).map(Leader::term).equals(Optional.of(term));
    }

    private static Leader toLeader(LeaderRecord record) {
        return Leader.of(record.instance(), record.hostname(), record.term().number(), record.since());
    }

    /** A leader stops acting before its term expires, by at least its safety margin. */
    private static boolean mayBeValid(TermRow term, GroupSnapshot snapshot) {
        var margin =
                snapshot.instance(term.instance()).flatMap(InstanceRow::margin).orElse(Duration.ZERO);
        return snapshot.now().plus(margin).isBefore(expiry(term));
    }

    /** Returns when a term expires, capped at one TTL after its renewal. Only a wrong clock causes a later expiry. */
    static Instant expiry(TermRow term) {
        var latestPossible = term.ttl().map(term.renewedAt()::plus).orElse(term.expiresAt());
        return ComparableUtils.min(latestPossible, term.expiresAt());
    }

    /** Returns how long after a renewal the next one is overdue. */
    static Duration overdueAfter(Duration renewInterval) {
        return renewInterval.plus(renewInterval.dividedBy(2));
    }

    Optional<Leader> leader() {
        return leader;
    }

    /** Returns the number of instances that can take over. */
    public int standbys() {
        return (int) snapshot.instances().stream()
                .filter(row -> roleOf(row) == Role.STANDBY)
                .count();
    }

    /** @param staleAfter overrides each instance's own threshold for the {@code stale} field, but not for its role */
    List<InstanceStatus> instances(Optional<Duration> staleAfter) {
        return snapshot.instances().stream()
                .map(row -> describe(row, staleAfter.orElse(row.staleAfter())))
                .toList();
    }

    private InstanceStatus describe(InstanceRow row, Duration staleAfter) {
        var role = roleOf(row);
        var age = heartbeatAge(row);
        boolean stale = age.compareTo(staleAfter) > 0;
        boolean showsError = role == Role.STORE_ERROR || (role == Role.NO_HEARTBEAT && keepsStoreError(row));
        var storeError = showsError ? row.storeError() : Optional.<StoreError>empty();
        var label = role == Role.STORE_ERROR
                ? storeError.map(it -> it.storeName() + " error: " + it.code()).orElseThrow()
                : role.label();
        return new InstanceStatus(
                row.instance(),
                row.hostname(),
                row.version(),
                row.startedAt(),
                row.lastHeartbeat(),
                role == Role.LEADER && !stale,
                stale,
                age.toMillis() / 1000.0,
                row.name().orElse(null),
                row.candidacy(),
                row.priority(),
                role == Role.STANDBY,
                row.ttl().map(Duration::toMillis).orElse(null),
                row.margin().map(Duration::toMillis).orElse(null),
                row.renewInterval().map(Duration::toMillis).orElse(null),
                row.address().orElse(null),
                role,
                label,
                storeError.orElse(null),
                actions(row, role));
    }

    /**
     * A standby that cannot log in also stops sending heartbeats once it loses its connections. Its store error
     * explains why, so it is shown until the retention has passed or another instance has started in its place.
     */
    private boolean keepsStoreError(InstanceRow row) {
        return heartbeatAge(row).compareTo(STORE_ERROR_RETENTION) < 0
                && snapshot.instances().stream()
                        .noneMatch(other -> other.startedAt().isAfter(row.lastHeartbeat()));
    }

    Role roleOf(InstanceRow row) {
        if (leader.filter(current -> current.instance().equals(row.instance())).isPresent()) {
            return Role.LEADER;
        }
        if (row.candidacy().equals("draining")) {
            return Role.STOPPED;
        }
        if (heartbeatIsOverdue(row) || stoppedWhileLeader(row)) {
            return Role.NO_HEARTBEAT;
        }
        if (unreleasedTermOf(row).isPresent()) {
            return Role.SUSPENDED;
        }
        return switch (row.candidacy()) {
            case "standing" -> {
                if (lacksWork(row)) {
                    yield Role.NO_WORK;
                }
                yield row.storeError().isPresent() ? Role.STORE_ERROR : Role.STANDBY;
            }
            case "cordoned" -> Role.CORDONED;
            case "adopting" -> Role.ADOPTING;
            case "detached" -> Role.DETACHED;
            case "program_missing" -> Role.PROGRAM_MISSING;
            case "unhealthy" -> Role.UNHEALTHY;
            case "backoff" -> Role.BACKOFF;
            default -> row.inCooldown() ? Role.COOLDOWN : Role.INELIGIBLE;
        };
    }

    /** Returns whether an instance has neither a program nor a session socket, although a live member has one. */
    boolean lacksWork(InstanceRow row) {
        return row.workKind() == WorkKind.NONE
                && snapshot.instances().stream()
                        .filter(other -> !other.candidacy().equals("draining") && !heartbeatIsOverdue(other))
                        .anyMatch(other -> other.workKind().isContinuous());
    }

    private Duration heartbeatAge(InstanceRow row) {
        return Duration.between(row.lastHeartbeat(), snapshot.now());
    }

    /** A heartbeat that is far in the future, because the database clock was set back, also counts as overdue. */
    private boolean heartbeatIsOverdue(InstanceRow row) {
        var limit = ComparableUtils.min(row.ttl().orElse(row.staleAfter()), row.staleAfter());
        return heartbeatAge(row).abs().compareTo(limit) > 0;
    }

    /**
     * Returns whether an instance lost its term by missing its renewals, and has not sent a heartbeat since the first
     * missed renewal was overdue. Without this rule, a crashed leader would briefly be listed as a standby.
     */
    private boolean stoppedWhileLeader(InstanceRow row) {
        var expiry = unreleasedTermOf(row).map(Roles::expiry).or(row::termExpiredAt);
        if (expiry.isEmpty()) {
            return false;
        }
        var lastRenewal = expiry.get().minus(row.ttl().orElse(Duration.ZERO));
        var overdueAfter = row.renewInterval().map(Roles::overdueAfter).orElse(Duration.ZERO);
        var overdueAt = lastRenewal.plus(overdueAfter);
        return overdueAt.isBefore(snapshot.now()) && overdueAt.isAfter(row.lastHeartbeat());
    }

    private Optional<TermRow> unreleasedTermOf(InstanceRow row) {
        return snapshot.term()
                .filter(term -> term.releasedAt().isEmpty() && term.instance().equals(row.instance()));
    }

    /** Returns the operator commands that would have an effect on an instance. */
    private List<String> actions(InstanceRow row, Role role) {
        var actions = new ArrayList<OperatorAction>();
        if ((role == Role.STANDBY || role == Role.STORE_ERROR) && leader.isPresent()) {
            actions.add(OperatorAction.TRANSFER);
        }
        if (role != Role.STOPPED && role != Role.NO_HEARTBEAT) {
            if (row.candidacy().equals("cordoned") || role == Role.COOLDOWN || role == Role.BACKOFF) {
                actions.add(OperatorAction.UNCORDON);
            } else if (role != Role.INELIGIBLE) {
                actions.add(OperatorAction.CORDON);
            }
        }
        return actions.stream().map(OperatorAction::code).toList();
    }
}
