package io.incumbent.webhook.intake.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.election.Term;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.schedule.StartedRun;
import io.incumbent.schedule.Task;
import io.incumbent.schedule.TaskKind;
import io.incumbent.schedule.TaskList;
import io.incumbent.schedule.TaskRunner;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.parse.InvalidRequestException;
import io.incumbent.webhook.intake.parse.SignalParser;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.IdempotentInsert;
import io.incumbent.webhook.signal.LocalWakeup;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.SignalIds;
import io.micrometer.core.instrument.Counter;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores a signal for each run of a schedule, in the transaction that records the run. The signal's key includes the
 * scheduled time.
 *
 * <p>If a schedule forbids concurrent runs, the same transaction checks the queue for an unfinished run. The decision
 * therefore survives a failover, and applies to push delivery and pull workers alike.
 */
@Singleton
class ScheduledSignals implements TaskRunner {

    private static final Log LOG = Log.of(ScheduledSignals.class);

    private static final SqlStatement SELECT_UNFINISHED =
            SqlStatement.load("webhook/schedules.sql", "select_unfinished");

    /** A schedule and the template for its signals, which differ only in their keys. */
    private record Entry(Task task, NewSignal signal, Counter skippedRuns) {}

    private final Map<String, Entry> entries = new TreeMap<>();
    private final TaskList tasks;
    private final InstanceIdentity identity;
    private final IdempotentInsert insert;
    private final SignalIds ids;
    private final LocalWakeup wakeup;

    /** @throws ConfigurationException if a schedule is invalid */
    ScheduledSignals(
            SchedulesConfig schedules,
            SignalsConfig signals,
            SignalParser parser,
            InstanceIdentity identity,
            IdempotentInsert insert,
            SignalIds ids,
            LocalWakeup wakeup,
            IntakeMeters meters) {
        schedules.all().forEach((name, config) -> {
            var signal = createSignal(name, config, signals.maxBodyBytes(), parser);
            int batchSize =
                    Math.clamp(BatchQueue.MAX_BATCH_BYTES / signal.body().bytes().length, 1, signals.batchSize());
            entries.put(name, new Entry(Schedule.of(name, config, batchSize), signal, meters.skippedRuns(name)));
        });
        var digest =
                HexFormat.of().formatHex(Sha256.of(entries.keySet().toString().getBytes(UTF_8)));
        this.tasks = new TaskList(
                entries.values().stream().map(Entry::task).toList(),
                digest,
                Optional.empty(),
                Optional.empty(),
                /* waiting= */ false);
        this.identity = identity;
        this.insert = insert;
        this.ids = ids;
        this.wakeup = wakeup;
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
                // Even if runs are skipped, an operator can retry a finished one while another is in progress.
                case WAIT, FORBID -> signal.withDefaultOrderingKey("schedule:" + name);
            };
        } catch (InvalidRequestException e) {
            throw new ConfigurationException("incumbent.schedules." + name + ": " + e.getMessage(), e);
        }
    }

    @Override
    public TaskKind kind() {
        return TaskKind.SIGNAL;
    }

    @Override
    public TaskList tasks() {
        return tasks;
    }

    @Override
    public Optional<String> findObstacle(Connection connection, Task task) throws SQLException {
        if (!task.exclusive()) {
            return Optional.empty();
        }
        return SELECT_UNFINISHED
                .with("group_name", identity.group())
                .with("source", entry(task.name()).signal().source())
                .with("name", task.name())
                .queryFirst(
                        connection,
                        row -> "an earlier run has not finished (signal %s is %s)"
                                .formatted(row.getString("id"), row.getString("status")));
    }

    @Override
    public void onRecorded(Connection connection, Term term, List<StartedRun> runs) throws SQLException {
        var rows = runs.stream()
                .map(run ->
                        new SignalRow(ids.next(), entry(run.job()).signal().withKey(SignalKey.explicit(keyOf(run)))))
                .toList();
        if (!rows.isEmpty()) {
            insert.store(connection, rows, Optional.of(term));
        }
    }

    @Override
    public void onCommitted(Term term, List<StartedRun> runs, List<String> skipped) {
        skipped.forEach(name -> entry(name).skippedRuns().increment());
        for (var run : runs) {
            LOG.debug(LogMessage.of("schedule fired").with("key", keyOf(run)).with("term", term));
        }
        if (!runs.isEmpty()) {
            wakeup.notifySignalsDue();
        }
    }

    private Entry entry(String name) {
        return Objects.requireNonNull(entries.get(name));
    }

    private static String keyOf(StartedRun run) {
        return new OccurrenceKey(run.job(), run.dueAt()).text();
    }
}
