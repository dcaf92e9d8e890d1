package io.incumbent.webhook.query;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

/**
 * A pause of delivery, which is serialized directly in HTTP responses.
 *
 * @param source the paused source, or empty if all sources are paused
 */
@RegisterForReflection
public record DeliveryPause(Optional<String> source, Instant since, Optional<String> reason) {

    private static final SqlStatement SELECT_PAUSES =
            SqlStatement.load("webhook/queue_operations.sql", "select_pauses");

    /** Returns the query for a group's pauses, oldest first. The group is a name or an {@code EachGroup.Column}. */
    public static SqlStatement statement(Object group) {
        return SELECT_PAUSES.with("group_name", group);
    }

    public static DeliveryPause fromRow(ResultSet row) throws SQLException {
        return new DeliveryPause(
                Sql.optionalString(row, "source"), Sql.instant(row, "paused_at"), Sql.optionalString(row, "reason"));
    }
}
