package io.incumbent.webhook.query;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.EachGroup;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;

/** The part of {@link DeliveryHealth} that affects the status of a group. */
public record DeliveryState(boolean failing, int dead, List<DeliveryPause> pauses, List<RejectedWebhooks> rejected) {

    private static final SqlStatement SELECT_FAILURES = SqlStatement.load("webhook/queries.sql", "select_failures");

    private record Failures(boolean failing, int dead) {}

    static DeliveryState read(QueryRunner runner) {
        var failures = runner.query(SELECT_FAILURES.with("group_name", runner.group()), DeliveryState::readFailures);
        var rejected = RejectedWebhooks.readLost(runner, EachGroup.named(List.of(runner.group())));
        return of(
                failures.getFirst(),
                runner.query(DeliveryPause.statement(runner.group()), DeliveryPause::fromRow),
                rejected.apply(runner.group()));
    }

    /** Reads the state of many groups at once, and returns a lookup by group name. */
    public static Function<String, DeliveryState> readEach(QueryRunner runner, EachGroup groups) {
        var group = EachGroup.Column.NAME;
        var failures = runner.queryEach(groups, SELECT_FAILURES.with("group_name", group), DeliveryState::readFailures);
        var pauses = runner.queryEach(groups, DeliveryPause.statement(group), DeliveryPause::fromRow);
        var rejected = RejectedWebhooks.readLost(runner, groups);
        return name -> of(failures.apply(name).getFirst(), pauses.apply(name), rejected.apply(name));
    }

    private static DeliveryState of(Failures failures, List<DeliveryPause> pauses, List<RejectedWebhooks> rejected) {
        return new DeliveryState(failures.failing(), failures.dead(), pauses, rejected);
    }

    private static Failures readFailures(ResultSet row) throws SQLException {
        boolean failing = row.getInt("failures") >= DeliveryHealth.FAILURE_THRESHOLD || row.getBoolean("persistent");
        return new Failures(failing, row.getInt("dead"));
    }
}
