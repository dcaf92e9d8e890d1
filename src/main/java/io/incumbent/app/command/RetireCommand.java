package io.incumbent.app.command;

import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.election.history.Retirement;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.sql.SQLException;

/** Implements {@code incumbent retire}. */
@Singleton
@Unremovable
public class RetireCommand {

    private final ConnectionPool connections;
    private final InstanceIdentity identity;
    private final ElectionConfig election;
    private final DatabaseErrorMessage errors;

    RetireCommand(
            ConnectionPool connections,
            InstanceIdentity identity,
            ElectionConfig election,
            DatabaseErrorMessage errors) {
        this.connections = connections;
        this.identity = identity;
        this.election = election;
        this.errors = errors;
    }

    public int run(String reason) {
        var retirement = new Retirement(
                identity.group(),
                identity.hostname(),
                LogText.oneLine(reason),
                election.databaseOutage() == ElectionConfig.DatabaseOutage.RIDE_THROUGH,
                election.databaseOutageLimit());
        try {
            return report(connections.withConnection(retirement::execute));
        } catch (SQLException | PoolExhaustedException e) {
            return fail(
                    ExitCode.UNREACHABLE,
                    "PostgreSQL did not confirm the command, which is safe to repeat. Use the same settings and"
                            + " database role as the instances. Cause: "
                            + errors.explain(e).withoutRetry().text());
        }
    }

    private int report(Retirement.Result result) {
        return switch (result) {
            case Retirement.Retired() -> {
                System.out.printf("Group '%s' is retired. It is monitored again if it starts.%n", identity.group());
                yield ExitCode.SUCCESS;
            }
            case Retirement.UnknownGroup() ->
                fail(ExitCode.FAILURE, "this database has no such group. Run 'incumbent groups' to list the groups.");
            case Retirement.Running(var instance, var remaining) ->
                fail(
                        ExitCode.FAILURE,
                        "%s may still be running. Stop all instances first. If it has crashed, try again in %s."
                                .formatted(LogText.oneLine(instance), DurationText.of(remaining)));
        };
    }

    private int fail(int exitCode, String message) {
        System.err.printf("incumbent: cannot retire group '%s': %s%n", identity.group(), message);
        return exitCode;
    }
}
