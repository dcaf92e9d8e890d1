package io.incumbent.run;

import io.incumbent.election.ElectionProperties;
import io.incumbent.election.HistoryCleanup;
import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipEvents;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.ProgramExitListener;
import io.incumbent.election.ProgramFailover;
import io.incumbent.election.WorkMonitor;
import io.incumbent.platform.config.ConfigKeys;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.job.RunLog;
import io.incumbent.run.lifecycle.ProgramPolicy;
import io.incumbent.run.options.JobOptions;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.ProcessAge;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Sets up {@code incumbent run} and logs each change of leader. */
@Singleton
public class ProgramService {

    private static final Log LOG = Log.of(ProgramService.class);

    private final Optional<ProgramLoop> loop;
    private String lastMessage = "";

    ProgramService(
            Optional<ProgramOptions> program,
            Leadership leadership,
            ProgramFailover failover,
            WorkMonitor work,
            ProgramExitListener exitListener,
            LeadershipEvents notifier,
            InstanceIdentity identity,
            ElectionProperties election,
            Ticker ticker,
            Loops loops,
            ConnectionPool connections,
            DatabaseSetup database,
            HistoryCleanup cleanup,
            Notices notices,
            HealthCommandRunner healthCommand,
            Config config,
            @ConfigProperty(name = "incumbent.application.socket") Optional<String> socket,
            @ConfigProperty(name = "incumbent.history.retention") Duration retention) {
        if (program.isEmpty()) {
            this.loop = Optional.empty();
            return;
        }
        if (socket.isPresent()) {
            throw new ConfigurationException("incumbent.application.socket cannot be used with incumbent run, which"
                    + " starts and stops the program itself. Remove the setting.");
        }
        OutageLog.logRecoveriesAsWarnings(); // By default, incumbent run logs only warnings and errors.
        var options = program.get();
        StoreCredentials.withhold(config);
        if (options.once() && election.checksApplicationHealth()) {
            throw new ConfigurationException("incumbent.application.health-url cannot be used with --once. Remove the"
                    + " setting, and use --timeout to stop a job that hangs.");
        }
        var stopTimeout = config.getConfigValue("incumbent.application.stop-timeout");
        if (ConfigKeys.isSetByUser(stopTimeout) && options.explicitStopTimeout().isEmpty()) {
            LOG.warn("%s does not apply to incumbent run, which kills the program %s after SIGTERM. Use --stop-timeout."
                    .formatted(stopTimeout.getName(), DurationText.of(options.stopTimeout())));
        }
        var retentionError = options.job().flatMap(job -> job.checkRetention(retention));
        if (retentionError.isPresent()) {
            throw new ConfigurationException(retentionError.get());
        }
        if (options.job().flatMap(JobOptions::startDeadline).isPresent()) {
            database.retryUntilStopped(); // The job's own deadline limits the wait for the database.
        }
        var runs = options.job()
                .map(job -> new RunLog(leadership, connections, identity, job, options.command(), ProcessAge::get));
        var policy = new ProgramPolicy(
                options.restart(),
                options.daemon().exitZero(),
                options.stopTimeout(),
                election.trustPeriod(),
                election.worstCaseFailover(),
                election.noticeTime());
        var history = new ExitHistory(leadership, identity.group());
        var thread = loops.create("program", Work.CALLS_STORES);
        this.loop = Optional.of(new ProgramLoop(
                options,
                policy,
                leadership,
                failover,
                notifier,
                new ProgramRecords(work, runs, election.outageLimit()),
                ticker,
                thread,
                new ApplicationExit(leadership, history, exitListener, cleanup, notices),
                new ProgramRunner(options, healthCommand, notices, thread::wake)));
        notifier.subscribe(() -> logLeader(leadership.state()));
    }

    private void logLeader(LeadershipState state) {
        var message = describeLeader(state);
        if (message.isPresent() && !message.get().equals(lastMessage)) {
            lastMessage = message.get();
            LOG.progress(message.get());
        }
    }

    private static Optional<String> describeLeader(LeadershipState state) {
        if (state.term().isPresent()) {
            return Optional.of("elected leader (term %s) of group \"%s\""
                    .formatted(state.term().get(), state.group()));
        }
        return state.leader()
                .filter(leader -> !leader.instance().equals(state.instance()))
                .map(leader ->
                        "standing by: %s is the leader of group \"%s\"".formatted(leader.instance(), state.group()));
    }

    /** Returns the program loop, or empty if this process was not started with {@code incumbent run}. */
    public Optional<ProgramLoop> loop() {
        return loop;
    }
}
