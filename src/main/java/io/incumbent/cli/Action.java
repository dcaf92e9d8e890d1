package io.incumbent.cli;

import io.incumbent.cli.client.ElectionDatabase;
import io.incumbent.cli.client.JobSource;
import io.incumbent.run.options.CronOptions;
import io.incumbent.run.options.ProgramOptions;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** What the process does after {@link Commands#run} has handled the command line. */
public sealed interface Action {

    /** Exits, because the command has finished or the command line is invalid. */
    record Exit(int code) implements Action {}

    /** Starts an instance. */
    record Serve() implements Action {}

    /** Starts an instance that runs a program while it is the leader. */
    record Run(ProgramOptions options, boolean quiet) implements Action {}

    /** Starts an instance that runs the jobs of a crontab while it is the leader. */
    record Cron(CronOptions options) implements Action {}

    /** Starts an observer. */
    record Observe() implements Action {}

    /** Lists all groups with {@link GroupsReport}. With {@code check}, the exit code reports their problems. */
    record ListGroups(boolean json, boolean check) implements Action {}

    /** Retires the selected group. The reason may be empty. */
    record Retire(String reason) implements Action {}

    /** Applies the database migrations. */
    record Migrate() implements Action {}

    /** Checks the configuration, the stores, the delivery targets and any crontab. */
    record Check(boolean json, boolean showDefaults, Optional<CronOptions> crontab) implements Action {}

    /** Validates the settings without contacting a store, for {@code incumbent smoke-test settings}. */
    record TestSettings() implements Action {}

    /** Runs a command through PostgreSQL, because no local instance of the group serves HTTP. */
    record QueryDatabase(ToIntFunction<ElectionDatabase> command) implements Action {}

    /** Runs a command for jobs or runs through PostgreSQL. */
    record QueryJobs(ToIntFunction<JobSource> command, boolean readOnly) implements Action {}

    /** Runs a command that first checks whether the local instance has a heartbeat in the configured database. */
    record VerifyInstance(ToIntFunction<ElectionDatabase> command) implements Action {}

    /** Looks up the local instance's health in PostgreSQL, because no instance of the group serves health probes. */
    record QueryHealth(boolean observerResponds) implements Action {}
}
