package io.incumbent.app.command;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.observer.GroupList;
import io.incumbent.cli.Action;
import io.incumbent.cli.GroupsReport;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;

/** Implements {@code incumbent groups}. */
@Singleton
@Unremovable
public class GroupsCommand {

    private final QueryRunner runner;
    private final DatabaseErrorMessage errors;
    private final ObjectMapper json;

    GroupsCommand(QueryRunner runner, DatabaseErrorMessage errors, ObjectMapper json) {
        this.runner = runner;
        this.errors = errors;
        this.json = json;
    }

    public int run(Action.ListGroups options) {
        try {
            return GroupsReport.print(json.valueToTree(GroupList.read(runner)), options, System.out);
        } catch (DatabaseUnavailableException | PoolExhaustedException e) {
            System.err.println("incumbent: cannot read the groups: " + GroupList.explain(e, errors));
            return ExitCode.UNREACHABLE;
        }
    }
}
