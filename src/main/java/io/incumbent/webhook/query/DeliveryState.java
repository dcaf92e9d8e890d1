package io.incumbent.webhook.query;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.EachGroup;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;

/** The part of {@link DeliveryHealth} that affects the status of a group. */
public record DeliveryState(boolean failing, List<DeliveryPause> pauses, List<RejectedWebhooks> rejected) {

    private static final SqlStatement SELECT_RECENT_FAILURES =
            SqlStatement.load("webhook/queries.sql", "select_recent_failures");

    static DeliveryState read(QueryRunner runner) {
        var failing = runner.query(SELECT_RECENT_FAILURES.with("group_name", runner.group()), DeliveryState::isFailing);
        var rejected = RejectedWebhooks.readEach(runner, EachGroup.named(List.of(runner.group())));
        return new DeliveryState(
                failing.getFirst(),
                runner.query(DeliveryPause.statement(runner.group()), DeliveryPause::fromRow),
                rejected.apply(runner.group()));
    }

    /** Reads the state of many groups at once, and returns a lookup by group name. */
    public static Function<String, DeliveryState> readEach(QueryRunner runner, EachGroup groups) {
        var group = EachGroup.Column.NAME;
        var failing =
                runner.queryEach(groups, SELECT_RECENT_FAILURES.with("group_name", group), DeliveryState::isFailing);
        var pauses = runner.queryEach(groups, DeliveryPause.statement(group), DeliveryPause::fromRow);
        var rejected = RejectedWebhooks.readEach(runner, groups);
        return name -> new DeliveryState(failing.apply(name).getFirst(), pauses.apply(name), rejected.apply(name));
    }

    private static boolean isFailing(ResultSet row) throws SQLException {
        return row.getInt("failures") >= DeliveryHealth.FAILURE_THRESHOLD || row.getBoolean("persistent");
    }
}
