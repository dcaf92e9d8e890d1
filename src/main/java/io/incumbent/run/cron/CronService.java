package io.incumbent.run.cron;

import io.incumbent.election.ElectionProperties;
import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipEvents;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.StoreCredentials;
import io.incumbent.run.crontab.CrontabException;
import io.incumbent.run.lifecycle.ProgramPolicy;
import io.incumbent.schedule.RunResults;
import io.incumbent.schedule.Scheduler;
import io.incumbent.schedule.SchedulerLoop;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import org.eclipse.microprofile.config.Config;

/** Assembles {@code incumbent cron}, and starts and stops its threads. */
public final class CronService {

    private static final Duration RELOAD_INTERVAL = Duration.ofMillis(500);

    private final LoadedCrontab crontab;
    private final LeadershipEvents events;
    private final Config config;
    private final StartGate gate;
    private final ResultWriter results;
    private final RunningJobs running;
    private final CronWork work;
    private final Loop schedulerLoop;
    private final SchedulerLoop scheduler;
    private final Loop reloadLoop;

    /** @throws ConfigurationException if a setting conflicts with the crontab */
    public CronService(
            CronSetup setup,
            Leadership leadership,
            LeadershipEvents events,
            ElectionProperties election,
            ConnectionPool connections,
            InstanceIdentity identity,
            Ticker ticker,
            Loops loops,
            Config config) {
        this.crontab = setup.crontab();
        this.events = events;
        this.config = config;
        checkSettings();
        StoreCredentials.withhold(config);

        var stopTimeout = config.getValue("incumbent.application.stop-timeout", Duration.class);
        var policy = new ProgramPolicy(
                ProgramPolicy.RestartMode.NEVER,
                ProgramPolicy.ExitZero.EXPECTED,
                stopTimeout,
                election.trustPeriod(),
                election.worstCaseFailover(),
                election.noticeTime());
        var spares = new SpareSupervisors(stopTimeout);
        this.gate = new StartGate(ticker);
        this.results = new ResultWriter(
                new RunResults(connections, identity, ticker), ticker, loops.create("cron-results", Work.CALLS_STORES));
        this.running = new RunningJobs(
                leadership,
                policy,
                gate,
                spares,
                JobLaunch.of(identity, setup.inheritEnvironment()),
                results::add,
                ticker,
                loops.create("cron-jobs", Work.NO_IO));
        this.work = new CronWork(leadership, running, gate, results, ticker);
        var runner = new CronRunner(crontab, running, gate, spares, stopTimeout);
        this.schedulerLoop = loops.create("cron-scheduler", Work.CALLS_STORES);
        this.scheduler = new SchedulerLoop(
                new Scheduler(runner, leadership, connections, identity, ticker, Log.ofPackage(CronService.class)),
                schedulerLoop);
        this.reloadLoop = loops.create("cron-reload", Work.CALLS_STORES); // The file may be on a network share.
    }

    private void checkSettings() {
        if (isSet("incumbent.application.socket")) {
            throw new ConfigurationException("incumbent.application.socket cannot be used with incumbent cron, which"
                    + " starts and stops the jobs itself. Remove the setting.");
        }
        try {
            crontab.checkNames(crontab.state().crontab(), this::isSchedule);
        } catch (CrontabException e) {
            throw new ConfigurationException(e.getMessage());
        }
    }

    private boolean isSchedule(String name) {
        return isSet("incumbent.schedules.%s.cron".formatted(name))
                || isSet("incumbent.schedules.\"%s\".cron".formatted(name));
    }

    private boolean isSet(String key) {
        return config.getOptionalValue(key, String.class).isPresent();
    }

    public CronWork work() {
        return work;
    }

    public void start() {
        crontab.logLoaded();
        events.subscribe(running::wake);
        events.subscribe(schedulerLoop::wake);
        events.delayReleaseUntil(gate::whenEmpty);
        results.start();
        running.startSupervising();
        scheduler.start();
        Thread.ofPlatform().name("cron-reload").daemon().start(() -> reloadLoop.run(() -> true, this::reload));
    }

    private void reload() throws InterruptedException {
        reloadLoop.await(RELOAD_INTERVAL);
        if (crontab.poll(this::isSchedule)) {
            schedulerLoop.wake();
        }
    }

    /** Stops any runs that a graceful shutdown has not waited for, and blocks until they are gone. */
    public void stop() throws InterruptedException {
        scheduler.stop();
        work.interrupt();
        work.awaitRuns();
    }
}
