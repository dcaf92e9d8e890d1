package io.incumbent.app.command;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.run.job.JobMonitoring;
import io.incumbent.run.options.JobOptions;
import io.incumbent.run.process.ProcessAge;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;

/**
 * Records that the command of a job cannot be started on this host. It does not join the election, so another host can
 * still run the job in the same window.
 */
@Singleton
@Unremovable
public class StartFailureCommand {

    private final DatabaseSetup database;
    private final ConnectionPool connections;
    private final InstanceIdentity identity;

    StartFailureCommand(DatabaseSetup database, ConnectionPool connections, InstanceIdentity identity) {
        this.database = database;
        this.connections = connections;
        this.identity = identity;
    }

    public int run(JobOptions job, int exitCode) {
        if (identity.hasGroup() && database.tryOnce()) {
            new JobMonitoring(connections, identity, job, ProcessAge::get).recordStartFailure(exitCode);
        }
        return exitCode;
    }
}
