package io.incumbent.webhook.intake.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.election.FenceException;
import io.incumbent.election.FencedResult;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.parse.InvalidRequestException;
import io.incumbent.webhook.intake.parse.SignalParser;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.schedule.ScheduleTable.UnfinishedRun;
import io.incumbent.webhook.intake.schedule.SchedulesConfig.Concurrency;
import io.incumbent.webhook.intake.write.IdempotentInsert;
import io.incumbent.webhook.signal.LocalWakeup;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.SignalIds;
import io.micrometer.core.instrument.Counter;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Stores a signal each time a schedule is due. This task only does work on the leader.
 *
 * <p>The signal and the schedule's last fire time are written in one fenced transaction, so each occurrence fires
 * exactly once even if the leader changes. The signal's key includes the scheduled time, which preserves this guarantee
 * if the database clock is set back.
 *
 * <p>If a schedule forbids concurrent runs, the same transaction checks the queue for an unfinished run. The decision
 * therefore survives a failover, and applies to push delivery and pull workers alike.
 */
@Singleton
class ScheduledSignals {

    private static final Log LOG = Log.of(ScheduledSignals.class);

    /** How often a standby checks whether it has become the leader. The check only reads memory, so it is cheap. */
    private static final Duration LEADERSHIP_POLL_INTERVAL = Duration.ofMillis(200);

    /** Limits the wait for the next occurrence, because the database clock may be adjusted in the meantime. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** A schedule and the template for its signals, which differ only in their keys. */
    private record ScheduleEntry(Schedule schedule, NewSignal signal, Counter skippedRuns) {

        String keyAt(Instant time) {
            return new OccurrenceKey(schedule.name(), time).text();
        }
    }

    /** @param state the state of the schedule at the start of the transaction */
    private record FireResult(ScheduleTable.State state, Selection selection, Duration nextCheckDelay) {}

    /**
     * The due occurrences that one transaction handles, oldest first. A schedule that forbids concurrent runs fires
     * only the most recent one, and skips even that one if an earlier run is {@code unfinished}.
     */
    private record Selection(List<Instant> skipped, List<Instant> fired, Optional<UnfinishedRun> unfinished) {}

    private final List<ScheduleEntry> entries;
    private final Leadership leadership;
    private final InstanceIdentity identity;
    private final ScheduleTable table;
    private final IdempotentInsert insert;
    private final SignalIds ids;
    private final LocalWakeup wakeup;
    private final IntakeMeters meters;
    private final Ticker ticker;
    private final int maxBatchSize;

    private final Map<Schedule, Deadline> nextChecks = new HashMap<>();
    private Optional<Term> lastSeenTerm = Optional.empty();

    /** @throws ConfigurationException if a schedule is invalid */
    ScheduledSignals(
            SchedulesConfig schedules,
            SignalsConfig signals,
            SignalParser parser,
            Leadership leadership,
            InstanceIdentity identity,
            ScheduleTable table,
            IdempotentInsert insert,
            SignalIds ids,
            LocalWakeup wakeup,
            IntakeMeters meters,
            Ticker ticker) {
        this.entries = schedules.all().entrySet().stream()
                .map(entry -> new ScheduleEntry(
                        Schedule.of(entry.getKey(), entry.getValue()),
                        createSignal(entry.getKey(), entry.getValue(), signals.maxBodyBytes(), parser),
                        meters.skippedRuns(entry.getKey())))
                .toList();
        this.leadership = leadership;
        this.identity = identity;
        this.table = table;
        this.insert = insert;
        this.ids = ids;
        this.wakeup = wakeup;
        this.meters = meters;
        this.ticker = ticker;
        this.maxBatchSize = signals.batchSize();
    }

    private static NewSignal createSignal(
            String name, SchedulesConfig.Entry config, long maxBodyBytes, SignalParser parser) {
        var body = config.body().getBytes(UTF_8);
        if (body.length > maxBodyBytes) {
            throw new ConfigurationException(
                    "incumbent.schedules.%s: the body is %d bytes, which exceeds incumbent.signals.max-body (%d bytes)"
                            .formatted(name, body.length, maxBodyBytes));
        }
        try {
            var signal = parser.createInternalSignal(config.source().orElse(name), name, new SignalBody(body));
            return switch (config.concurrency()) {
                case ALLOW -> signal;
                // An operator can retry a finished run at any time. The ordering key keeps it from overlapping another.
                case FORBID -> signal.withDefaultOrderingKey("schedule:" + name);
            };
        } catch (InvalidRequestException e) {
            throw new ConfigurationException("incumbent.schedules." + name + ": " + e.getMessage(), e);
        }
    }

    /** Returns how long to wait before the next call to {@link #run}. */
    Duration timeUntilNextRun() {
        if (entries.isEmpty()) {
            return Deadline.MAX_DELAY;
        }
        return nextChecks.keySet().stream()
                .map(this::timeUntilCheck)
                .reduce(LEADERSHIP_POLL_INTERVAL, ComparableUtils::min);
    }

    /** Fires the schedules that are due, if this instance is the leader. */
    void run() {
        var term = leadership.term();
        if (!term.equals(lastSeenTerm)) {
            nextChecks.clear();
            lastSeenTerm = term;
        }
        if (term.isPresent() && identity.isRegistered()) {
            for (var entry : entries) {
                if (timeUntilCheck(entry.schedule()).isZero()) {
                    var nextCheckDelay = fire(entry);
                    nextChecks.put(entry.schedule(), Deadline.after(nextCheckDelay, ticker.nanos()));
                }
            }
        }
    }

    /** Returns the time until the schedule must be checked, which is zero if it has not been checked in this term. */
    private Duration timeUntilCheck(Schedule schedule) {
        long now = ticker.nanos();
        return nextChecks.getOrDefault(schedule, new Deadline(now)).remaining(now);
    }

    /** Fires the occurrences of a schedule that are due, and returns how long to wait before checking it again. */
    private Duration fire(ScheduleEntry entry) {
        try {
            var result = leadership.runFenced((connection, current) -> fireInTransaction(connection, current, entry));
            meters.recordStoreSuccess();
            if (!(result instanceof FencedResult.Committed(var outcome, var term))) {
                return LEADERSHIP_POLL_INTERVAL;
            }
            reportChange(entry.schedule(), outcome.state());
            reportSkipped(entry, outcome.selection());
            reportFired(entry, outcome.selection().fired(), term);
            return outcome.nextCheckDelay();
        } catch (FenceException | PoolExhaustedException e) {
            meters.recordStoreFailure(e);
            return RETRY_DELAY;
        }
    }

    private FireResult fireInTransaction(Connection connection, Term term, ScheduleEntry entry) throws SQLException {
        var schedule = entry.schedule();
        var state = table.read(connection, schedule);
        List<Instant> dueTimes = List.of();
        if (state.firedUntil().isPresent()) {
            dueTimes = schedule.dueTimes(state.firedUntil().get(), state.electedAt(), state.now());
        } else {
            table.write(connection, schedule, state.now()); // A new or changed schedule starts now.
        }
        var selection = select(connection, entry, dueTimes);
        if (!selection.fired().isEmpty()) {
            var rows = selection.fired().stream()
                    .map(time -> SignalKey.explicit(entry.keyAt(time)))
                    .map(key -> new SignalRow(ids.next(), entry.signal().withKey(key)))
                    .toList();
            insert.store(connection, rows, Optional.of(term));
        }
        int handled = selection.skipped().size() + selection.fired().size();
        if (handled > 0) {
            table.write(connection, schedule, dueTimes.get(handled - 1));
        }

        var untilNext = ComparableUtils.min(schedule.timeUntilNext(state.now()), MAX_WAIT);
        boolean hasBacklog = handled < dueTimes.size();
        return new FireResult(state, selection, hasBacklog ? Duration.ZERO : untilNext);
    }

    private Selection select(Connection connection, ScheduleEntry entry, List<Instant> dueTimes) throws SQLException {
        if (dueTimes.isEmpty() || entry.schedule().concurrency() == Concurrency.ALLOW) {
            var batch = dueTimes.subList(0, Math.min(dueTimes.size(), batchSize(entry)));
            return new Selection(/* skipped= */ List.of(), batch, Optional.empty());
        }
        var unfinished = table.findUnfinishedRun(
                connection, entry.schedule(), entry.signal().source());
        if (unfinished.isPresent()) {
            return new Selection(dueTimes, /* fired= */ List.of(), unfinished);
        }
        var older = dueTimes.subList(0, dueTimes.size() - 1);
        return new Selection(older, /* fired= */ List.of(dueTimes.getLast()), Optional.empty());
    }

    private static void reportChange(Schedule schedule, ScheduleTable.State state) {
        if (state.previousExpression().isPresent()) {
            LOG.warn(LogMessage.of("schedule changed")
                    .with("name", schedule.name())
                    .withQuoted("old", state.previousExpression().get())
                    .withQuoted("new", schedule.expression())
                    .with("from", state.now())
                    .append(": missed runs of the old schedule are skipped"));
        }
    }

    private void reportFired(ScheduleEntry entry, List<Instant> fired, Term term) {
        for (var time : fired) {
            LOG.debug(LogMessage.of("schedule fired")
                    .with("key", entry.keyAt(time))
                    .with("term", term));
        }
        if (!fired.isEmpty()) {
            wakeup.notifySignalsDue();
        }
    }

    private static void reportSkipped(ScheduleEntry entry, Selection selection) {
        entry.skippedRuns().increment(selection.skipped().size());
        for (var time : selection.skipped()) {
            var message = LogMessage.of("scheduled run skipped").with("key", entry.keyAt(time));
            LOG.warn(selection
                    .unfinished()
                    .map(run -> message.with("signal", run.signal())
                            .with("status", run.status())
                            .append(": an earlier run has not finished"))
                    .orElseGet(() -> message.append(": a more recent run is also due")));
        }
    }

    private int batchSize(ScheduleEntry entry) {
        return Math.clamp(BatchQueue.MAX_BATCH_BYTES / entry.signal().body().bytes().length, 1, maxBatchSize);
    }
}
