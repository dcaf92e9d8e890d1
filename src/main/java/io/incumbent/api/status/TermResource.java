package io.incumbent.api.status;

import io.incumbent.api.access.Visibility;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reports whether a term is current, for receivers that cannot query the database. The leader confirms its own term
 * from memory. Every other term is looked up in the database, because the cached state of other instances may be stale.
 */
@Path("/leadership/terms/{term}")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class TermResource {

    private static final Pattern TERM_PATTERN = Pattern.compile("[1-9][0-9]{0,17}");

    /** The Retry-After value for an expired term. It gives a healthy leader time to renew the term. */
    private static final int RETRY_AFTER_SECONDS = 3;

    private final Leadership leadership;
    private final LeadershipQueries leadershipQueries;
    private final Visibility visibility;

    /** A term that was confirmed to be current, and the instance that holds it. */
    private record CurrentTerm(String instance, Duration trustedFor) {}

    TermResource(Leadership leadership, LeadershipQueries leadershipQueries, Visibility visibility) {
        this.leadership = leadership;
        this.leadershipQueries = leadershipQueries;
        this.visibility = visibility;
    }

    @GET
    public String term(@PathParam("term") String text, @Context HttpServerRequest request) {
        if (!TERM_PATTERN.matcher(text).matches()) {
            throw new ProblemException(Problem.badTerm(text));
        }
        var requested = new Term(Long.parseLong(text));
        boolean detailed = visibility.showsDetails(request);
        var asOf = Instant.now(); // Read first, so that the response never overstates the validity period.
        try {
            var current = checkLocally(requested).orElseGet(() -> checkInDatabase(requested));
            var json = toJson(requested, current.trustedFor(), asOf);
            return (detailed ? json.put("instance", current.instance()) : json).encode();
        } catch (PoolExhaustedException e) {
            // The exception's message reports the size of the pool and its load.
            throw detailed ? e : new ProblemException(Problem.poolExhausted("no database connection was available"));
        }
    }

    private Optional<CurrentTerm> checkLocally(Term requested) {
        var expected = Optional.of(requested);
        if (!leadership.term().equals(expected)) {
            // recordAndGetState() makes a handover wait for the validity period, so call it only if the term matches.
            return Optional.empty();
        }
        var state = leadership.recordAndGetState();
        return state.term().equals(expected) // The term may have ended since the first check.
                ? Optional.of(new CurrentTerm(state.instance(), state.trustedFor()))
                : Optional.empty();
    }

    private CurrentTerm checkInDatabase(Term requested) {
        var latest = leadershipQueries
                .latestTerm()
                .filter(row -> row.term() >= requested.number())
                .orElseThrow(() -> new ProblemException(
                        Problem.of(404, "no-such-term", "Term %s does not exist.".formatted(requested))));
        if (latest.term() > requested.number()) {
            throw termEnded("Term %s has ended. The latest term is %d.".formatted(requested, latest.term()));
        }
        if (latest.released()) {
            throw termEnded("Term %s has ended because its leader released it.".formatted(requested));
        }
        if (latest.trustedFor().isZero()) {
            var detail = "Term %s has expired. Treat it as invalid unless its leader renews it.".formatted(requested);
            throw new ProblemException(Problem.of(503, "term-expired", detail).withRetryAfter(RETRY_AFTER_SECONDS));
        }
        // Report a validity period of zero. Only the leader can promise a longer period, because only the leader can
        // delay a handover until the period expires.
        return new CurrentTerm(latest.instance(), Duration.ZERO);
    }

    private static ProblemException termEnded(String detail) {
        return new ProblemException(Problem.of(410, "term-over", detail));
    }

    private JsonObject toJson(Term term, Duration trustedFor, Instant asOf) {
        return new JsonObject()
                .put("group", leadership.state().group())
                .put("term", term.number())
                .put("trustedForMillis", trustedFor.toMillis())
                .put("trustedUntil", asOf.plus(trustedFor).truncatedTo(ChronoUnit.MILLIS));
    }
}
