package io.incumbent.api.status;

import io.incumbent.api.http.QueryParams;
import io.incumbent.api.jobs.JobService;
import io.incumbent.election.Leadership;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.history.LeadershipQueries.Position;
import io.incumbent.election.status.InstanceStatus;
import io.incumbent.election.status.StatusReader;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.logging.Log;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.query.SignalQueries;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Optional;

/** Serves the group status, the leadership history, and the instances from the database. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class HistoryResource {

    private static final Log LOG = Log.of(HistoryResource.class);

    private final Leadership leadership;
    private final StatusReader reader;
    private final SignalQueries signalQueries;
    private final SignalsConfig signalsConfig;
    private final JobService jobs;

    HistoryResource(
            Leadership leadership,
            LeadershipQueries leadershipQueries,
            SignalQueries signalQueries,
            SignalsConfig signalsConfig,
            JobService jobs) {
        this.leadership = leadership;
        this.reader = new StatusReader(leadershipQueries, () -> Optional.of(leadership.state()));
        this.signalQueries = signalQueries;
        this.signalsConfig = signalsConfig;
        this.jobs = jobs;
    }

    /** Succeeds even if PostgreSQL is unavailable, because that is when operators need it most. */
    @GET
    @Path("status")
    public StatusResponse status() {
        var group = leadership.state().group();
        try {
            var evidence = reader.evidence(group, Optional.of(leaderlessImpact()));
            return StatusResponse.of(evidence, signalQueries, jobs::health);
        } catch (DatabaseUnavailableException | PoolExhaustedException e) {
            LOG.debug("failed to query the status of the group", e);
            return StatusResponse.ofElection(reader.evidenceWithoutDatabase(group));
        }
    }

    private String leaderlessImpact() {
        return switch (signalsConfig.standbyPolicy()) {
            case STORE -> "Incoming webhooks are stored until a leader is elected.";
            case REJECT -> "Incoming webhooks are rejected, and providers are not asked to retry.";
            case RETRY ->
                "Incoming webhooks are rejected with a retry response, except those from providers that never retry,"
                        + " which are still stored. Accepted webhooks are retained.";
        };
    }

    @GET
    @Path("leadership/history")
    public Response history(@Context UriInfo uri) {
        var params = new QueryParams(uri);
        var filter = params.historyFilter();
        return params.page(
                "history",
                limit -> reader.history(filter, limit),
                last -> QueryParams.cursorAfter(Position.of(last.entry())));
    }

    @GET
    @Path("instances")
    public List<InstanceStatus> instances(@Context UriInfo uri) {
        return reader.instances(new QueryParams(uri).staleAfter());
    }
}
