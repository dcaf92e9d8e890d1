package io.incumbent.webhook.query;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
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
 * The requests to one source that were not stored, for one reason. This record is serialized directly in HTTP
 * responses.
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

    /** The limit for the authenticated requests and, separately, for the others. */
    public static final int MAX_ENTRIES = 20;

    private static final SqlStatement SELECT = SqlStatement.load("webhook/rejections.sql", "select");

    /** Returns a lookup of the authenticated webhooks that were lost, by group name. The newest entry is first. */
    static Function<String, List<RejectedWebhooks>> readLost(QueryRunner runner, EachGroup groups) {
        return runner.queryEach(groups, statement(EachGroup.Column.NAME, true), RejectedWebhooks::fromRow);
    }

    /** Returns the requests that failed authentication. The newest entry is first. */
    static List<RejectedWebhooks> readUnauthenticated(QueryRunner runner) {
        return runner.query(statement(runner.group(), false), RejectedWebhooks::fromRow);
    }

    private static SqlStatement statement(Object group, boolean authenticated) {
        return SELECT.with("group_name", group)
                .with("authenticated", authenticated)
                .with("max_age_ms", MAX_AGE)
                .with("limit", MAX_ENTRIES);
    }

    /** Explains the reason in plain words. */
    @JsonProperty
    public String description() {
        return switch (reason) {
            case "missing_credentials" -> "The signature or token is missing. Set the secret at the sender.";
            case "wrong_secret" -> "The signature or secret does not match. Compare the secret with the sender's.";
            case "stale_timestamp" -> "The signed timestamp is too old or in the future. Check the clocks.";
            case "not_configured" -> "No authentication is configured for this source.";
            case "unknown_source" -> "The source is not configured. Check the URL at the sender.";
            case "malformed" -> "The body is not valid JSON, or the key or the source name is invalid.";
            case "too_slow" -> "The body did not arrive in time.";
            case "too_large" -> "The body is larger than incumbent.signals.max-body.";
            case "encoded" -> "The body is compressed, which is not supported.";
            case "conflict" -> "The key was already used with a different body.";
            case "overloaded" -> "Too many webhooks were in progress.";
            case "unavailable" -> "PostgreSQL did not confirm the write.";
            case "buffer_full" -> "PostgreSQL was down, and the outage buffer was full.";
            case "buffer_expired" -> "PostgreSQL was down for longer than the outage buffer keeps webhooks.";
            case "buffer_shutdown" -> "The instance stopped while the webhook was in the outage buffer.";
            default -> reason; // A newer version has stored it.
        };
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
