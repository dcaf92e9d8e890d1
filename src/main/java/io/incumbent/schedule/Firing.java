package io.incumbent.schedule;

import io.incumbent.election.FencedResult;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Ticker;
import io.incumbent.schedule.Plan.Verdict;
import io.incumbent.schedule.ScheduleTable.Reading;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records the due runs of many tasks in one fenced transaction, and then lets the runner start them. */
record Firing(Leadership leadership, ScheduleTable table, TaskRunner runner, Agenda agenda, Ticker ticker, Log log) {

    /** Once a transaction has this many rows, the remaining tasks wait for the next one. */
    private static final int MAX_ROWS = 2000;

    private record Outcome(Reading reading, List<Plan> plans, List<StartedRun> runs) {}

    /** Returns whether the transaction has committed. */
    boolean fire(Term term, List<Task> due) {
        if (!runner.begin(term)) {
            return false;
        }
        try {
            // Signals can be large, so each schedule has its own transaction.
            var tasks = runner.kind() == TaskKind.SIGNAL ? due.subList(0, 1) : due;
            var result = leadership.runFenced((connection, current) -> record(connection, current, tasks));
            if (!(result instanceof FencedResult.Committed(var outcome, var committedTerm))) {
                return false;
            }
            var skipped = outcome.plans().stream()
                    .flatMap(plan -> plan.with(Verdict.SKIPPED).stream()
                            .map(_ -> plan.task().name()))
                    .toList();
            runner.onCommitted(committedTerm, outcome.runs(), skipped);
            outcome.plans().forEach(plan -> finish(plan, outcome.reading()));
            return true;
        } finally {
            runner.end();
        }
    }

    private Outcome record(Connection connection, Term term, List<Task> tasks) throws SQLException {
        var reading = table.lockAndRead(connection, tasks);
        agenda.setClock(reading.now(), ticker.nanos());
        var plans = new ArrayList<Plan>();
        int rows = 0;
        for (int i = 0; i < tasks.size() && rows < MAX_ROWS; i++) {
            var task = tasks.get(i);
            if (!task.isLocal() && !isStoredAs(task, reading)) {
                // Another host has registered the job anew. The next reconciliation reads its schedule.
                agenda.setDue(task.name(), task.schedule().next(reading.now()));
                continue;
            }
            plans.add(plan(connection, task, reading));
            rows += plans.getLast().decisions().size();
        }
        var runs = table.record(connection, term, plans);
        runner.onRecorded(connection, term, runs);
        return new Outcome(reading, plans, runs);
    }

    private static boolean isStoredAs(Task task, Reading reading) {
        return progress(task, reading)
                .map(Progress::schedule)
                .equals(Optional.of(task.schedule().text()));
    }

    private static Optional<Progress> progress(Task task, Reading reading) {
        return Optional.ofNullable(reading.progress().get(task.name()));
    }

    private Plan plan(Connection connection, Task task, Reading reading) throws SQLException {
        var plan = new Timetable(task, agenda.loadedAt(task), reading.electedAt(), reading.now())
                .plan(progress(task, reading));
        if (plan.with(Verdict.START).isEmpty()) {
            return plan;
        }
        return runner.findObstacle(connection, task).map(plan::skipping).orElseGet(plan::limited);
    }

    private void finish(Plan plan, Reading reading) {
        var task = plan.task();
        agenda.setDue(task.name(), plan.isComplete() ? task.schedule().next(reading.now()) : reading.now());
        var stored = progress(task, reading);
        if (stored.isPresent() && !isStoredAs(task, reading)) {
            log.warn(LogMessage.of("schedule changed")
                    .with("name", task.name())
                    .withQuoted("old", stored.get().schedule())
                    .withQuoted("new", task.schedule().text())
                    .with("from", reading.now()));
        }
        report("scheduled run missed", task, plan.with(Verdict.MISSED));
        report("scheduled run skipped", task, plan.with(Verdict.SKIPPED));
    }

    /** Logs one line for all of the runs, because there can be a thousand after an outage. */
    private void report(String event, Task task, List<Plan.Decision> decisions) {
        if (!decisions.isEmpty()) {
            var latest = decisions.getLast();
            var message = LogMessage.of(event)
                    .with("key", task.name() + "@" + latest.run().dueAt());
            log.warn((decisions.size() > 1 ? message.with("runs", decisions.size()) : message)
                    .append(": " + latest.cause()));
        }
    }
}
