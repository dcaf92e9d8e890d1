package io.incumbent.api.http;

import io.incumbent.election.FenceException;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.RateLimitedLog;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jboss.logging.Logger.Level;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;
import org.jspecify.annotations.Nullable;

/** Maps every failure of a request, whether in a REST resource or in a Vert.x route, to a {@link Problem} response. */
@ApplicationScoped
public class ErrorHandler {

    /** The Retry-After value for database errors. It gives a circuit breaker or a database failover time to recover. */
    private static final int DATABASE_RETRY_SECONDS = 5;

    private final RateLimitedLog log = new RateLimitedLog(Log.of(ErrorHandler.class), System::nanoTime);

    void installOnManagementPort(@Observes ManagementInterface management) {
        install(management.router());
    }

    void install(@Observes Router router) {
        // Register this route first, so that its failure handler runs before the one that renders HTML.
        router.route().order(Integer.MIN_VALUE).failureHandler(this::handleFailure);
        // When no route matches, the router sets one of these statuses itself and does not call failure handlers.
        for (int status : List.of(400, 404, 405)) {
            router.errorHandler(status, this::handleFailure);
        }
    }

    private void handleFailure(RoutingContext context) {
        var response = context.response();
        var status = context.statusCode();
        if (response.ended()) {
            return;
        }
        if (response.headWritten()) {
            // Close the connection so that the client can detect the truncated response.
            context.request().connection().close();
        } else if (context.failure() instanceof ProblemException rejected) {
            // Thrown by the security policy, which runs before the request body is read.
            EarlyRejection.send(context.vertx(), context.request(), rejected.problem());
        } else if (status >= 400 && status < 500) {
            Problem.of(status).send(response);
        } else {
            logUnexpectedError(context.failure()).send(response);
        }
    }

    /**
     * Overrides the built-in Quarkus mapper for this exception, which lists all resources and would take precedence
     * over the more general mapper below.
     */
    @ServerExceptionMapper
    public Response mapNotFound(NotFoundException e) {
        return mapWebApplicationException(e);
    }

    @ServerExceptionMapper
    public Response mapWebApplicationException(WebApplicationException e) {
        var status = e.getResponse().getStatus();
        return (status >= 500 ? logUnexpectedError(e) : Problem.of(status)).toResponse();
    }

    @ServerExceptionMapper
    public Response mapProblem(ProblemException e) {
        return e.problem().toResponse();
    }

    /** The transaction may have committed despite the 503 response, so every endpoint must be safe to retry. */
    @ServerExceptionMapper({DatabaseUnavailableException.class, SQLException.class, FenceException.class})
    public Response mapDatabaseFailure(Exception e) {
        if ((e instanceof SQLException ? e : e.getCause()) instanceof SQLException cause
                && SqlStates.isUntranslatable(cause)) {
            return Problem.of(400, "The request contains a character that the encoding of the database lacks.")
                    .toResponse();
        }
        // Sanitize the server's message, which may span several lines and quote client input.
        var error = LogText.detail(String.valueOf(e.getMessage()));
        log.log(Level.WARN, "database", LogMessage.of("database request failed").with("error", error), null);
        boolean outcomeUnknown = e instanceof SQLException failure && SqlStates.mayHaveCommitted(failure);
        var detail = outcomeUnknown
                ? "The database did not respond. The request may still have taken effect."
                : "The database is unavailable. GET /leadership still works because it is served from memory.";
        return Problem.of(503, "ledger-unavailable", detail)
                .withExtensions(outcomeUnknown ? Map.of("reason", "outcome_unknown") : Map.of())
                .withRetryAfter(DATABASE_RETRY_SECONDS)
                .toResponse();
    }

    /** Nothing is logged here, because the pool logs exhaustion and recovery. */
    @ServerExceptionMapper
    public Response mapPoolExhausted(PoolExhaustedException e) {
        return Problem.poolExhausted(String.valueOf(e.getMessage())).toResponse();
    }

    @ServerExceptionMapper
    public Response mapUnexpected(Throwable e) {
        return logUnexpectedError(e).toResponse();
    }

    /** Logs the cause, subject to rate limiting, and returns a problem that does not reveal it to the client. */
    private Problem logUnexpectedError(@Nullable Throwable cause) {
        var id = UUID.randomUUID().toString();
        boolean logged = log.log(
                Level.ERROR, "unexpected", LogMessage.of("request failed").with("id", id), cause);
        var detail = logged
                ? "An unexpected error occurred. To find the cause, search the"
                        + " log of this instance for the ID in this response."
                : "An unexpected error occurred. It was not logged because this instance"
                        + " already logged another unexpected error within the last minute.";
        return Problem.of(500, "unexpected", detail).withExtensions(logged ? Map.of("id", id) : Map.of());
    }
}
