package io.incumbent.app;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.run.JobMonitoring;
import io.incumbent.run.JobOptions;
import io.incumbent.run.process.ProcessAge;
import io.quarkus.runtime.QuarkusApplication;
import jakarta.inject.Singleton;
import java.util.List;

/**
 * Records that the command of a job cannot be started on this host. It does not join the election, so another host can
 * still run the job in the same window.
 */
@Singleton
public class StartFailureCommand implements QuarkusApplication {

    private final DatabaseSetup database;
    private final ConnectionPool connections;
    private final InstanceIdentity identity;

    StartFailureCommand(DatabaseSetup database, ConnectionPool connections, InstanceIdentity identity) {
        this.database = database;
        this.connections = connections;
        this.identity = identity;
    }

    static String[] toArguments(JobOptions job, int exitCode) {
        return RunMode.STATUS.toArguments(List.of(job.encode(), Integer.toString(exitCode)));
    }

    @Override
    public int run(String... arguments) {
        var parameters = RunMode.parameters(arguments);
        var job = JobOptions.decode(parameters.get(0));
        int exitCode = Integer.parseInt(parameters.get(1));
        if (database.tryOnce()) {
            new JobMonitoring(connections, identity, job, ProcessAge::get).recordStartFailure(exitCode);
        }
        return exitCode;
    }
}
