package io.incumbent.app;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.observer.GroupList;
import io.incumbent.cli.Action;
import io.incumbent.cli.ExitCode;
import io.incumbent.cli.GroupsReport;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.quarkus.runtime.QuarkusApplication;
import jakarta.inject.Singleton;
import java.util.List;

/** Implements {@code incumbent groups}. */
@Singleton
public class GroupsCommand implements QuarkusApplication {

    private final QueryRunner runner;
    private final DatabaseErrorMessage errors;
    private final ObjectMapper json;

    GroupsCommand(QueryRunner runner, DatabaseErrorMessage errors, ObjectMapper json) {
        this.runner = runner;
        this.errors = errors;
        this.json = json;
    }

    static List<String> toParameters(Action.ListGroups options) {
        return List.of(String.valueOf(options.json()), String.valueOf(options.check()));
    }

    @Override
    public int run(String... arguments) {
        var parameters = RunMode.parameters(arguments);
        var options =
                new Action.ListGroups(Boolean.parseBoolean(parameters.get(0)), Boolean.parseBoolean(parameters.get(1)));
        try {
            return GroupsReport.print(json.valueToTree(GroupList.read(runner)), options, System.out);
        } catch (DatabaseUnavailableException | PoolExhaustedException e) {
            System.err.println("incumbent: cannot read the groups: " + GroupList.explain(e, errors));
            return ExitCode.UNREACHABLE;
        }
    }
}
