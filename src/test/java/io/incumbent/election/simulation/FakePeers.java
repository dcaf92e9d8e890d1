package io.incumbent.election.simulation;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.WorkKind;
import io.incumbent.election.eligibility.Candidacy;
import io.incumbent.election.eligibility.RideThroughReport;
import io.incumbent.election.protocol.Event.Member;
import io.incumbent.election.store.GroupWork;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.Poll.ActiveCommands.StepDown;
import io.incumbent.election.store.Poll.Membership;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.Rank;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Models what instances learn about each other from PostgreSQL: their priorities and handover messages, how earlier
 * terms ended, and the operators' step-down commands.
 */
final class FakePeers {

    private static final Set<EndReason> HANDOVERS =
            EnumSet.of(EndReason.STEPPED_DOWN, EndReason.UNHEALTHY, EndReason.FAILBACK, EndReason.NO_WORK);

    private final FakeLeadershipStore store;
    private final FakeWorkTables work;
    private final Ticker clock;
    private final PlantedBug bug;
    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final NavigableMap<Term, HistoryRow> history = new TreeMap<>();
    private final List<Command> commands = new ArrayList<>();
    private final Set<Long> rejected = new HashSet<>();

    private final Set<String> crashed = new HashSet<>();
    private final Map<String, WorkKind> kinds = new HashMap<>();
    private final Map<String, RideThroughReport> reports = new HashMap<>();

    private record Row(int priority, Optional<String> message, long heartbeatAt, Duration ttl) {}

    private record HistoryRow(LeaderRecord record, Optional<EndReason> reason, long endedAt) {}

    private record Command(StepDown stepDown, Duration cooldown) {}

    FakePeers(FakeLeadershipStore store, FakeWorkTables work, Ticker clock, PlantedBug bug) {
        this.work = work;
        this.store = store;
        this.clock = clock;
        this.bug = bug;
    }

    void write(SimulatedInstance instance) {
        var own = instance.advertisement();
        work.heartbeat(instance.identity());
        writeReport(instance);
        kinds.put(instance.toString(), own.workKind());
        work.writeState(instance.toString(), own.eligibility().work());
        rows.put(
                instance.toString(),
                new Row(
                        own.priority(),
                        own.handoverMessage(),
                        clock.nanos(),
                        instance.timing().ttl()));
    }

    void writeReport(SimulatedInstance instance) {
        reports.put(instance.toString(), instance.advertisement().rideThrough());
    }

    RideThroughReport rideThroughOf(String instance) {
        return requireNonNull(reports.get(instance));
    }

    void onClaimed(LeaderRecord record) {
        if (!history.containsKey(record.term())
                || !requireNonNull(history.get(record.term())).record().equals(record)) {
            history.put(record.term(), new HistoryRow(record, Optional.empty(), 0));
        }
    }

    void onReleased(Bid bid, EndReason reason) {
        var latest = history.lastEntry();
        if (latest != null
                && latest.getValue().record().bid().equals(bid)
                && latest.getValue().reason().isEmpty()) {
            history.put(
                    latest.getKey(), new HistoryRow(latest.getValue().record(), Optional.of(reason), clock.nanos()));
        }
    }

    /** Forgets what belongs to terms that a failover of PostgreSQL has lost. */
    void discardLostTerms() {
        history.tailMap(store.latestTerm(), false).clear();
        commands.removeIf(command -> command.stepDown().term().isGreaterThan(store.latestTerm()));
    }

    void addCommand(long id, Term term, Optional<String> successor, Duration cooldown, boolean forced) {
        commands.add(new Command(new StepDown(id, term, successor, false, forced), cooldown));
    }

    void reject(long commandId) {
        rejected.add(commandId);
    }

    boolean isRejected(long commandId) {
        return rejected.contains(commandId);
    }

    Map<String, Integer> priorities() {
        return rows.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, row -> row.getValue().priority()));
    }

    Poll poll(String reader, Set<Long> rejectedByReader, Optional<String> nominee, boolean listsMembers) {
        var own = rows.computeIfPresent(
                reader, (_, row) -> new Row(row.priority(), row.message(), clock.nanos(), row.ttl()));
        var holder = store.latestHolder();
        boolean isLeader = store.hasUnreleasedTerm() && holder.equals(Optional.of(reader));
        var stepDowns = commands.stream()
                .map(Command::stepDown)
                .filter(command -> isLeader && !rejected.contains(command.commandId()))
                .filter(command -> command.term().equals(store.latestTerm()) || bug == PlantedBug.COMMAND_IGNORES_TERM)
                .map(command -> new StepDown(
                        command.commandId(), store.latestTerm(), command.successor(), false, command.forced()))
                .toList();
        var ownTerm = verifiedTerms()
                .filter(row -> row.record().instance().equals(reader))
                .findFirst();
        boolean awaitingSuccessor = isAwaitingSuccessor(reader);
        var otherHolder = holder.filter(instance -> store.hasUnreleasedTerm() && !instance.equals(reader));
        var peer = nominee.isEmpty() && store.readBack().isPresent() ? otherHolder : nominee;
        return new Poll(
                new ActiveCommands(
                        store.pause(),
                        store.candidacy(reader).equals("cordoned"),
                        ownTerm.map(row -> cooldown(row, rejectedByReader)).orElse(Duration.ZERO),
                        stepDowns),
                new Peers(
                        standbysOf(reader, own == null ? 0 : own.priority()),
                        /* standbyIsLocked= */ false,
                        otherHolder
                                .map(store::candidacy)
                                .filter(Set.of(Candidacy.STANDING, "cordoned", "backoff")::contains)
                                .isPresent(),
                        awaitingSuccessor,
                        store.isReservedFor(new Bid(reader, 0)),
                        peer.map(rows::get).flatMap(Row::message),
                        workSeenBy(reader)),
                work.failuresOf(reader),
                work.lastSaved(reader),
                listsMembers && holder.equals(Optional.of(reader))
                        ? Optional.of(membershipFor(reader))
                        : Optional.empty());
    }

    void onCrashesReleased(List<String> instances) {
        crashed.addAll(instances);
    }

    private Membership membershipFor(String leader) {
        var prospects = new TreeMap<String, Membership.Prospect>();
        rows.forEach((instance, row) -> {
            var reported = rideThroughOf(instance).canConsent()
                    ? Membership.Prospect.CONSENTS
                    : Membership.Prospect.CANNOT_CONSENT;
            boolean silent = clock.nanos() - row.heartbeatAt() > row.ttl().toNanos() / 2;
            prospects.put(instance, silent ? Membership.Prospect.SILENT : reported);
        });
        int replicas = reports.values().stream()
                .mapToInt(RideThroughReport::redisReplicas)
                .max()
                .orElse(0);
        return new Membership(membersFor(leader), prospects, replicas);
    }

    private List<Member> membersFor(String leader) {
        var leaderTtl = requireNonNull(rows.get(leader)).ttl();
        var members = new ArrayList<Member>();
        rows.forEach((instance, row) -> {
            var limit = Collections.max(List.of(leaderTtl, row.ttl()))
                    .multipliedBy(bug == PlantedBug.LONG_MEMORY_INSTEAD_OF_REPLICAS ? 1_000 : 2);
            var silentAt = Deadline.after(limit, row.heartbeatAt());
            boolean stopped =
                    crashed.contains(instance) || store.candidacy(instance).equals("draining");
            boolean ranEarlier = !stopped
                    && !silentAt.hasPassed(store.previousTermRenewedAt())
                    && bug != PlantedBug.ONLY_RECENT_HEARTBEATS_KNOWN;
            if (!instance.equals(leader) && (ranEarlier || !silentAt.hasPassed(clock.nanos()))) {
                members.add(new Member(instance, Long.toString(row.heartbeatAt()), limit, stopped));
            }
        });
        return members;
    }

    boolean isAwaitingSuccessor(String instance) {
        return verifiedTerms()
                .findFirst()
                .filter(row -> row.record().instance().equals(instance))
                .filter(row -> HANDOVERS.contains(row.reason().orElse(EndReason.STEPPED_DOWN)))
                .isPresent();
    }

    /** Returns the terms that did not fail verification, newest first. */
    private Stream<HistoryRow> verifiedTerms() {
        return history.descendingMap().values().stream()
                .filter(row -> !row.reason().equals(Optional.of(EndReason.UNVERIFIED)));
    }

    private Duration cooldown(HistoryRow term, Set<Long> rejectedByReader) {
        if (term.reason().orElse(EndReason.STEPPED_DOWN) != EndReason.STEPPED_DOWN) {
            return Duration.ZERO;
        }
        long elapsed = term.reason().isPresent() ? Math.max(0, clock.nanos() - term.endedAt()) : 0;
        return commands.stream()
                .filter(command ->
                        command.stepDown().term().equals(term.record().term()))
                .filter(command -> !rejected.contains(command.stepDown().commandId()))
                .filter(command -> !rejectedByReader.contains(command.stepDown().commandId()))
                .map(command -> command.cooldown().minusNanos(elapsed))
                .filter(Duration::isPositive)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    GroupWork workSeenBy(String reader) {
        var own = kinds.getOrDefault(reader, WorkKind.UNKNOWN);
        var others = new TreeMap<>(kinds);
        others.keySet().removeIf(instance -> instance.equals(reader) || !isLive(instance));
        return own == WorkKind.UNKNOWN ? GroupWork.UNKNOWN : new GroupWork(own, others);
    }

    private boolean isLive(String instance) {
        var row = requireNonNull(rows.get(instance));
        return !crashed.contains(instance)
                && !store.candidacy(instance).equals("draining")
                && Math.abs(clock.nanos() - row.heartbeatAt()) <= row.ttl().toNanos();
    }

    private Map<String, Rank> standbysOf(String reader, int priority) {
        var group = workSeenBy(reader);
        var standbys = new TreeMap<String, Rank>();
        rows.forEach((instance, row) -> {
            if (!instance.equals(reader)
                    && !store.latestHolder().equals(Optional.of(instance))
                    && (store.candidacy(instance).equals(Candidacy.STANDING)
                            || bug == PlantedBug.INELIGIBLE_INSTANCE_PREFERRED)
                    && Math.abs(clock.nanos() - row.heartbeatAt()) <= row.ttl().toNanos()) {
                int bonus = bug == PlantedBug.EQUAL_PRIORITY_PREFERRED && row.priority() == priority ? 1 : 0;
                standbys.put(
                        instance,
                        new Rank(row.priority() + bonus, work.failuresOf(instance), group.lacksWork(instance)));
            }
        });
        return standbys;
    }
}
