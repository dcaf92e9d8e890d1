package io.incumbent.run.cron;

import static java.util.stream.Collectors.toMap;

import io.incumbent.election.Term;
import io.incumbent.platform.time.Deadline;
import io.incumbent.run.crontab.CronJob;
import io.incumbent.run.crontab.Crontab;
import io.incumbent.schedule.StartedRun;
import io.incumbent.schedule.Task;
import io.incumbent.schedule.TaskKind;
import io.incumbent.schedule.TaskList;
import io.incumbent.schedule.TaskRunner;
import java.sql.Connection;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Gives the jobs of the crontab to the scheduler, and starts the runs that it has recorded. */
final class CronRunner implements TaskRunner {

    /** Limits how many starting jobs compete with the renewal of the leadership for the CPU. */
    private static final int MAX_BATCH_RUNS = 250;

    private final LoadedCrontab file;
    private final RunningJobs running;
    private final StartGate gate;
    private final SpareSupervisors spares;
    private final Duration stopTimeout;

    private LoadedCrontab.State loaded;
    private Map<String, CronJob> jobs = Map.of();
    private List<Task> tasks = List.of();

    /** The jobs that were running when the transaction began. Only this thread starts more. */
    private Set<String> predecessors = Set.of();

    private Lineage lineage = Lineage.NONE;

    /** The runs that the current transaction may have recorded, and that have not been started. */
    private final Deque<StartedRun> unstarted = new ArrayDeque<>();

    CronRunner(LoadedCrontab file, RunningJobs running, StartGate gate, SpareSupervisors spares, Duration stopTimeout) {
        this.file = file;
        this.running = running;
        this.gate = gate;
        this.spares = spares;
        this.stopTimeout = stopTimeout;
        this.loaded = file.state();
        index(loaded.crontab());
    }

    @Override
    public TaskKind kind() {
        return TaskKind.CRON;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The state is replaced only when it changes.
    public TaskList tasks() {
        var state = file.state();
        if (state != loaded) {
            lineage = lineage.afterReload(
                    loaded.crontab().jobs(), state.crontab().jobs(), Lineage.namesOf(running.jobs()));
            loaded = state;
            index(state.crontab());
        }
        return new TaskList(
                tasks,
                state.crontab().digest(),
                state.crontab().hostZone().map(ZoneId::getId),
                state.conflict().or(state::error),
                gate.waitedFor()
                        .filter(time -> time.compareTo(stopTimeout) >= 0)
                        .isPresent());
    }

    private void index(Crontab crontab) {
        jobs = crontab.jobs().stream().collect(toMap(CronJob::name, job -> job));
        tasks = crontab.jobs().stream()
                .map(job -> new Task(
                        job.name(),
                        job.schedule(),
                        new Task.CatchUp.Latest(job.deadline()),
                        /* exclusive= */ true,
                        /* maxStarts= */ 1,
                        job.definition(),
                        job.timeout()))
                .toList();
    }

    @Override
    public void expect(int count, Optional<Deadline> next) {
        gate.expect(next);
        spares.keep(count);
    }

    @Override
    public boolean begin(Term term) {
        predecessors = Lineage.namesOf(running.jobs());
        return gate.enter();
    }

    @Override
    public Optional<String> findObstacle(Connection connection, Task task) {
        if (loaded.conflict().isPresent()) {
            return Optional.of("the cron daemon of the leader's host also runs the crontab");
        }
        return lineage.overlaps(task.name(), predecessors)
                ? Optional.of("its previous run was still running")
                : Optional.empty();
    }

    @Override
    public void onRecorded(Connection connection, Term term, List<StartedRun> runs) {
        unstarted.addAll(runs);
    }

    @Override
    public void onCommitted(Term term, List<StartedRun> runs, List<String> skipped) {
        while (!unstarted.isEmpty()) {
            startBatch(term);
        }
        running.wake();
    }

    /**
     * Starts as many runs as there are spare supervisors, and only then follows them. Otherwise, the work for the first
     * jobs, and for their results, would delay the start of the last ones.
     */
    private void startBatch(Term term) {
        int size = Math.clamp(spares.available(), 1, MAX_BATCH_RUNS);
        var started = new ArrayList<ActiveRun>();
        try {
            for (int i = 0; i < size && !unstarted.isEmpty(); i++) {
                var run = unstarted.remove();
                running.start(job(run.job()), run, term).ifPresent(started::add);
            }
        } finally {
            started.forEach(running::follow);
        }
    }

    @Override
    public void end() {
        for (var run = unstarted.poll(); run != null; run = unstarted.poll()) {
            running.giveBack(run);
        }
        gate.leave();
    }

    private CronJob job(String name) {
        return Objects.requireNonNull(jobs.get(name));
    }
}
