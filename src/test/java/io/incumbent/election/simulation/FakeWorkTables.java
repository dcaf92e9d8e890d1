package io.incumbent.election.simulation;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.WorkState;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.work.FailureBackoff;
import io.incumbent.election.work.WorkMachine.FailedRun;
import io.incumbent.election.work.WorkMachine.Progress;
import io.incumbent.election.work.WorkTracker;
import io.incumbent.election.work.WorkTracker.WorkStart;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Models the table {@code work_failures}, the view {@code instance_failures}, and each instance's work state. */
final class FakeWorkTables {

    private static final Duration RETENTION = Duration.ofDays(1);

    private final Ticker clock;
    private final Ticker realTime;
    private final PlantedBug bug;
    private final Map<String, InstanceRow> instances = new HashMap<>();
    private final Map<String, WorkState> states = new HashMap<>();
    private final Map<String, SavedStart> starts = new HashMap<>();
    private final List<FailureRow> failures = new ArrayList<>();
    private final Set<FailureRow> forgiven = new HashSet<>();
    private final Map<FailureRow, Duration> readyAfterward = new HashMap<>();
    private Optional<Long> stableAt = Optional.empty();

    private record InstanceRow(String name, long startedAt, long heartbeatAt) {}

    private record SavedStart(WorkStart start, long savedAt) {}

    /** @param savedAt the real time of the commit */
    private record FailureRow(String instance, String name, FailedRun run, long failedAt, long savedAt) {

        long number() {
            return run.number();
        }

        long term() {
            return run.failure().term().number();
        }
    }

    FakeWorkTables(Ticker databaseClock, Ticker realTime, PlantedBug bug) {
        this.clock = databaseClock;
        this.realTime = realTime;
        this.bug = bug;
    }

    /** Records a heartbeat. The first one registers the instance. */
    void heartbeat(InstanceIdentity identity) {
        var row = instances.get(identity.instance());
        long now = clock.nanos();
        instances.put(identity.instance(), new InstanceRow(identity.name(), row == null ? now : row.startedAt(), now));
    }

    void writeState(String instance, WorkTracker work) {
        work.state().ifPresent(state -> states.put(instance, state));
        starts.compute(
                instance,
                (_, _) -> work.start()
                        .map(it -> new SavedStart(it, clock.nanos()))
                        .orElse(null));
        if (work.current().isStable()) {
            stableAt = Optional.of(clock.nanos());
        }
    }

    void save(InstanceIdentity identity, FailureBackoff backoff) {
        if (bug == PlantedBug.FAILURES_KEPT_IN_MEMORY) {
            return;
        }
        for (var unsaved : backoff.unsaved()) {
            if (savedBy(identity.instance())
                    .noneMatch(row -> row.number() == unsaved.run().number())) {
                failures.add(new FailureRow(
                        identity.instance(),
                        identity.name(),
                        unsaved.run(),
                        clock.nanos() - unsaved.age().toNanos(),
                        realTime.nanos()));
                failures.sort(Comparator.comparingLong(FailureRow::term).thenComparingLong(FailureRow::number));
            }
            trim(identity.name());
        }
    }

    void saveProgress(Progress progress) {
        long term = progress.term().number();
        for (var row : failures) {
            if (row.term() < term || (row.term() == term && row.number() <= progress.failuresBefore())) {
                readyAfterward.merge(row, progress.readyFor(), (a, b) -> a.compareTo(b) > 0 ? a : b);
            }
        }
    }

    private void trim(String name) {
        failures.removeAll(failures.reversed().stream()
                .filter(row -> row.name().equals(name))
                .skip(FailureBackoff.MAX_FAILURES)
                .toList());
        failures.removeIf(row -> age(row).compareTo(RETENTION) > 0);
    }

    RecentFailures failuresOf(String instance) {
        var recent = RecentFailures.NONE;
        for (var row : failures) {
            if (countsAgainst(row, instance)) {
                recent = recent.plus(age(row), row.run().quick());
            }
        }
        return recent.after(Duration.ZERO);
    }

    private boolean countsAgainst(FailureRow row, String instance) {
        var heir = instances.get(instance);
        if (heir == null || !heir.name().equals(row.name()) || forgiven.contains(row)) {
            return false;
        }
        var failed = instances.get(row.instance());
        long endedAt = failed == null ? row.failedAt() : failed.heartbeatAt();
        return row.instance().equals(instance)
                || (endedAt - heir.startedAt() <= 0 && bug != PlantedBug.FAILURES_KEPT_UNDER_INSTANCE_ID);
    }

    long lastSaved(String instance) {
        return savedBy(instance).mapToLong(FailureRow::number).max().orElse(0);
    }

    void forgive(String instance) {
        forgiven.addAll(
                failures.stream().filter(row -> countsAgainst(row, instance)).toList());
    }

    /** Loses the failures that were saved after the given real time, as a failover to a lagging replica does. */
    void discardCommitsAfter(long since) {
        failures.removeIf(row -> row.savedAt() > since);
    }

    /** Returns what the status query reads. Only a leader without work needs the length of its term. */
    WorkSnapshot snapshot(Optional<TermRow> term, LongFunction<Instant> toInstant) {
        return new WorkSnapshot(
                toInstant.apply(clock.nanos()),
                term.map(row -> new WorkSnapshot.Holder(
                        row.term(),
                        Duration.ZERO,
                        Optional.ofNullable(states.get(row.instance())).map(WorkState::code),
                        startOf(row.instance()),
                        List.of())),
                stableAt.map(toInstant::apply),
                failures.stream()
                        .sorted(Comparator.comparing(this::age))
                        .limit(FailureBackoff.MAX_FAILURES)
                        .map(row -> new WorkSnapshot.Failure(
                                row.term(),
                                row.instance(),
                                row.name(),
                                toInstant.apply(row.failedAt()),
                                row.run().failure().cause().key(),
                                row.run().failure().exitCode().stream()
                                        .boxed()
                                        .findAny()
                                        .orElse(null),
                                row.run().quick(),
                                row.run().storedReadyFor(),
                                readyAfterward.getOrDefault(row, Duration.ZERO)))
                        .toList());
    }

    private Optional<WorkStart> startOf(String instance) {
        return Optional.ofNullable(starts.get(instance)).map(saved -> {
            long sinceSave = requireNonNull(instances.get(instance)).heartbeatAt() - saved.savedAt();
            return new WorkStart(
                    saved.start().elapsed().plusNanos(sinceSave), saved.start().timeout());
        });
    }

    private Stream<FailureRow> savedBy(String instance) {
        return failures.stream().filter(row -> row.instance().equals(instance));
    }

    private Duration age(FailureRow row) {
        return Duration.ofNanos(Math.abs(clock.nanos() - row.failedAt()));
    }
}
