package io.incumbent.api.observer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.http.RequestQuota;
import io.incumbent.api.status.DatabaseOnlyStatus;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.UriInfo;
import java.util.function.Function;

/** Serves the list of groups and the status of each. These paths are reachable only on an observer. */
@Path("/groups")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class GroupsResource {

    private static final Problem UNAVAILABLE = Problem.of(
                    503,
                    "ledger-unavailable",
                    "The groups cannot be read from PostgreSQL. The observer's log has the cause.")
            .withRetryAfter(5);
    private static final Problem NO_SUCH_GROUP =
            Problem.of(404, "This database has no such group. GET /groups lists all groups.");

    /** Limits concurrent lists to one per 4 MiB of heap. An unread response with 1,000 groups holds about 0.5 MiB. */
    private static final int HEAP_BYTES_PER_LIST = 4 * 1024 * 1024;

    private final GroupListCache cache;
    private final QueryRunner runner;
    private final ObjectMapper json;
    private final RequestQuota quota = new RequestQuota(HEAP_BYTES_PER_LIST);

    GroupsResource(GroupListCache cache, QueryRunner runner, ObjectMapper json) {
        this.cache = cache;
        this.runner = runner;
        this.json = json;
    }

    @GET
    public GroupList groups(@Context RoutingContext context) {
        quota.take(1, RequestQuota.whenResponseEnds(context));
        return cache.get().orElseThrow(() -> new ProblemException(UNAVAILABLE));
    }

    @GET
    @Path("{group}/status")
    public JsonNode status(@PathParam("group") String group) {
        var status = query(group, DatabaseOnlyStatus::status);
        var instances = status.path("instances");
        if (instances.isNull()) { // The status omits what PostgreSQL could not provide.
            throw new ProblemException(UNAVAILABLE);
        }
        if (instances.isEmpty() && !status.hasNonNull("leader") && !status.hasNonNull("job")) {
            throw new ProblemException(NO_SUCH_GROUP);
        }
        return status;
    }

    @GET
    @Path("{group}/leadership/history")
    public JsonNode history(@PathParam("group") String group, @Context UriInfo uri) {
        var params = new QueryParams(uri);
        return query(group, database -> database.history(params.historyFilter(), params.limit()));
    }

    static String requireValid(String group) {
        if (!ConfigRules.isValidName(group)) {
            throw new ProblemException(NO_SUCH_GROUP);
        }
        return group;
    }

    private JsonNode query(String group, Function<DatabaseOnlyStatus, JsonNode> query) {
        try {
            return query.apply(new DatabaseOnlyStatus(runner.forGroup(requireValid(group)), json));
        } catch (DatabaseUnavailableException e) {
            cache.logFailure(e);
            throw new ProblemException(UNAVAILABLE);
        }
    }
}
