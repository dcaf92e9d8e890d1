package io.incumbent.api.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.jobs.JobHealth;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.history.LeadershipQueries.Filter;
import io.incumbent.election.history.LeadershipQueries.Position;
import io.incumbent.election.history.PostgresLeadershipQueries;
import io.incumbent.election.status.StatusReader;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.webhook.query.PostgresSignalQueries;
import io.incumbent.webhook.query.SignalQueries;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Produces the responses of the status endpoints from PostgreSQL alone, for a process that does not take part in the
 * election. Every method throws {@link DatabaseUnavailableException} if PostgreSQL does not respond.
 */
public final class DatabaseOnlyStatus {

    private final StatusReader reader;
    private final SignalQueries signalQueries;
    private final Function<String, JobHealth> jobHealth;
    private final String group;
    private final ObjectMapper json;

    /** Creates the responses for the group of the given runner. */
    public DatabaseOnlyStatus(QueryRunner runner, ObjectMapper json) {
        this(
                new PostgresLeadershipQueries(runner),
                new PostgresSignalQueries(runner),
                name -> JobHealth.read(runner, name),
                runner.group(),
                json);
    }

    DatabaseOnlyStatus(
            LeadershipQueries queries,
            SignalQueries signalQueries,
            Function<String, JobHealth> jobHealth,
            String group,
            ObjectMapper json) {
        this.reader = new StatusReader(queries, /* localState= */ Optional::empty);
        this.signalQueries = signalQueries;
        this.jobHealth = jobHealth;
        this.group = group;
        this.json = json;
    }

    /** Returns the response of {@code GET /status}, in which {@code reportedBy} is null. */
    public JsonNode status() {
        return json.valueToTree(StatusResponse.of(reader.evidence(group, Optional.empty()), signalQueries, jobHealth));
    }

    /** Returns the response of {@code GET /instances}. */
    public JsonNode instances(Optional<Duration> staleAfter) {
        return json.valueToTree(reader.instances(staleAfter));
    }

    /** Returns the response of {@code GET /leadership/history}. Use {@link Filter#NONE} to get all entries. */
    public JsonNode history(Filter filter, int limit) {
        var found = reader.history(filter, limit + 1); // The extra entry shows whether there is a next page.
        var entries = found.stream().limit(limit).toList();
        var page = json.createObjectNode();
        page.set("history", json.valueToTree(entries));
        if (found.size() <= limit) {
            return page.putNull("next");
        }
        return page.put(
                "next", QueryParams.cursorAfter(Position.of(entries.getLast().entry())));
    }
}
