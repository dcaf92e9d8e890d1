package io.incumbent.webhook.query;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.EachGroup;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * The webhooks of one source that were authenticated but not stored, for one reason. This record is serialized directly
 * in HTTP responses.
 *
 * @param recent whether the last one was rejected within the last hour
 */
@RegisterForReflection
public record RejectedWebhooks(
        String source,
        String reason,
        long count,
        Instant firstAt,
        Instant lastAt,
        @JsonIgnore boolean recent) {

    /** How long an entry is kept after its last rejection. */
    public static final Duration MAX_AGE = Duration.ofHours(24);

    public static final int MAX_ENTRIES = 20;

    private static final SqlStatement SELECT = SqlStatement.load("webhook/rejections.sql", "select");

    /** Returns a lookup by group name, newest entry first. */
    static Function<String, List<RejectedWebhooks>> readEach(QueryRunner runner, EachGroup groups) {
        var query = SELECT.with("group_name", EachGroup.Column.NAME)
                .with("max_age_ms", MAX_AGE)
                .with("limit", MAX_ENTRIES);
        return runner.queryEach(groups, query, RejectedWebhooks::fromRow);
    }

    private static RejectedWebhooks fromRow(ResultSet row) throws SQLException {
        return new RejectedWebhooks(
                row.getString("source"),
                row.getString("reason"),
                row.getLong("count"),
                Sql.instant(row, "first_at"),
                Sql.instant(row, "last_at"),
                row.getBoolean("recent"));
    }
}
