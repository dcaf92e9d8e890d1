package io.incumbent.run.cron;

import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.crontab.CronJob;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy;
import io.incumbent.run.supervisor.LeadershipReading;
import io.incumbent.schedule.EndedRun;
import io.incumbent.schedule.EndedRun.Result;
import io.incumbent.schedule.StartedRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Starts each run under its own supervisor, and keeps their deadlines at the end of the leadership validity period. The
 * thread that does so never calls a store and never starts a process.
 */
final class RunningJobs {

    private static final Log LOG = Log.ofPackage(RunningJobs.class);

    private static final Duration MAX_WAIT = Duration.ofMillis(250);

    private final Leadership leadership;
    private final ProgramPolicy policy;
    private final StartGate gate;
    private final SpareSupervisors spares;
    private final JobLaunch launches;
    private final Consumer<EndedRun> results;
    private final Ticker ticker;
    private final Loop loop;
    private final Set<ActiveRun> runs = ConcurrentHashMap.newKeySet();

    /** Why runs are being stopped, for a run that was starting when {@link #interruptAll} was called. */
    private volatile String stopCause = "";

    RunningJobs(
            Leadership leadership,
            ProgramPolicy policy,
            StartGate gate,
            SpareSupervisors spares,
            JobLaunch launches,
            Consumer<EndedRun> results,
            Ticker ticker,
            Loop loop) {
        this.leadership = leadership;
        this.policy = policy;
        this.gate = gate;
        this.spares = spares;
        this.launches = launches;
        this.results = results;
        this.ticker = ticker;
        this.loop = loop;
    }

    void startSupervising() {
        spares.start();
        Thread.ofPlatform().name("cron-jobs").daemon().start(() -> loop.run(() -> true, this::supervise));
    }

    void wake() {
        loop.wake();
    }

    private void supervise() throws InterruptedException {
        // Read the leadership after the runs, so that it cannot be older than the term of any of them.
        var current = List.copyOf(runs);
        var trust = LeadershipReading.of(leadership, /* hasProcesses= */ !current.isEmpty())
                .trust();
        long now = ticker.nanos();
        var wait =
                trust.map(policy::timeUntilSigterm).filter(Duration::isPositive).orElse(MAX_WAIT);
        for (var run : current) {
            var next = run.supervise(trust, now).map(deadline -> deadline.remaining(now));
            wait = ComparableUtils.min(wait, next.orElse(MAX_WAIT));
        }
        gate.checkQuiet();
        loop.await(ComparableUtils.min(wait, MAX_WAIT));
    }

    List<CronJob> jobs() {
        return runs.stream().map(ActiveRun::job).toList();
    }

    /**
     * Starts a recorded run, or leaves it to the next leader if this instance may no longer start it. The caller must
     * pass the returned run to {@link #follow}.
     */
    Optional<ActiveRun> start(CronJob job, StartedRun recorded, Term term) {
        if (!gate.enter()) {
            giveBack(recorded);
            return Optional.empty();
        }
        Optional<ActiveRun> started = Optional.empty();
        try {
            var process = spares.take();
            var trust = startableTrust(term);
            if (trust.isEmpty()) {
                process.kill();
                giveBack(recorded);
                return Optional.empty();
            }
            var run = new ActiveRun(job, recorded, term, process, policy, ticker);
            started = Optional.of(run);
            run.start(launches.describe(job, recorded, term), trust.get());
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            // OutOfMemoryError also stands for the limit on threads.
            var cause = reportFailedStart(job, e);
            started.ifPresentOrElse(
                    run -> run.interrupt(cause),
                    () -> results.accept(EndedRun.withoutProcess(recorded, Result.FAILED, cause, ticker.nanos())));
        } finally {
            started.ifPresentOrElse(this::add, gate::leave);
        }
        return started;
    }

    private static String reportFailedStart(CronJob job, Throwable error) {
        var cause = "it could not be started: " + LogText.detail(Causes.message(error));
        LOG.error(LogMessage.of("job failed").with("name", job.name()).append(": " + cause));
        return cause;
    }

    private Optional<Trust> startableTrust(Term term) {
        return LeadershipReading.of(leadership, /* hasProcesses= */ true)
                .trust()
                .filter(it ->
                        it.term().equals(term) && policy.timeUntilSigterm(it).isPositive());
    }

    void giveBack(StartedRun run) {
        results.accept(EndedRun.withoutProcess(run, Result.PENDING, "", ticker.nanos()));
    }

    private void add(ActiveRun run) {
        runs.add(run);
        if (gate.isClosed()) {
            run.interrupt(stopCause);
        }
    }

    /** Reads the output of a started run, and records its result when it ends. */
    void follow(ActiveRun run) {
        try {
            run.attach();
        } catch (OutOfMemoryError e) {
            run.interrupt(reportFailedStart(run.job(), e));
        }
        run.onExit(() -> Thread.startVirtualThread(() -> collect(run)));
    }

    private void collect(ActiveRun run) {
        try {
            var ended = run.collect(this::describeOutage);
            // Once the result is visible, an operator can request the next run, which must not be skipped.
            runs.remove(run);
            results.accept(ended);
        } catch (InterruptedException | RuntimeException e) {
            Loops.halt("the processes of the job %s may still be running: %s"
                    .formatted(run.job().name(), e));
        }
        gate.leave();
    }

    private String describeOutage() {
        var state = leadership.state();
        var stores = Stream.concat(
                        ifUnreachable("Redis", state.stores().redis()),
                        ifUnreachable("PostgreSQL", state.stores().postgresql()))
                .toList();
        return stores.isEmpty()
                ? "its host could not renew the leadership in time"
                : "its host could not renew the leadership, because it could not use " + String.join(" and ", stores);
    }

    private static Stream<String> ifUnreachable(String store, Optional<OutageLog.Status> status) {
        return status.filter(it -> !it.reachable()).map(_ -> store).stream();
    }

    /** Closes the gate and stops all runs, without waiting for them. */
    void interruptAll(String cause, boolean forGood) {
        stopCause = cause;
        gate.close(forGood);
        runs.forEach(run -> run.interrupt(cause));
    }
}
