package io.incumbent.api.body;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.api.http.EarlyRejection;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerRequestInternal;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Reads JSON request bodies into request records, for resource methods that run on a virtual thread.
 *
 * <p>Resource methods use this class instead of declaring a body parameter. Quarkus REST would read such a parameter
 * outside the {@link BodyBudget}, and if the body never arrived, it would close the connection without a response and
 * report an internal error.
 *
 * <p>Each method blocks until the body is complete and may be called only once per request. It throws a
 * {@link ProblemException} if the body is rejected or the connection is closed.
 */
@Singleton
public class RequestBodies {

    /** Large enough for a stack trace in a worker's report. */
    private static final int MAX_BYTES = 1024 * 1024;

    private final BodyReader reader;

    /** Parsing needs several times as much memory as the body itself, so bodies are parsed one at a time. */
    private final Lock parsing = new ReentrantLock();

    RequestBodies(
            Vertx vertx, BodyBudget budget, @ConfigProperty(name = "quarkus.http.read-timeout") Duration timeout) {
        this.reader = new BodyReader(vertx, MAX_BYTES, timeout, budget, Problem.overloaded());
    }

    /** Reads an optional body. An empty body is treated as an empty JSON object. */
    public <T> T readOptional(HttpServerRequest request, Function<byte[], T> parser) throws InterruptedException {
        return read(request, body -> parser.apply(body.length == 0 ? "{}".getBytes(UTF_8) : body));
    }

    /** Reads a required body. */
    public <T> T read(HttpServerRequest request, Function<byte[], T> parser) throws InterruptedException {
        var result = new CompletableFuture<T>();
        var eventLoop = ((HttpServerRequestInternal) request).context();
        Consumer<Problem> reject = problem -> {
            EarlyRejection.discardBody(reader.vertx(), request);
            result.completeExceptionally(new ProblemException(problem));
        };
        eventLoop.runOnContext(_ -> reader.read(request, body -> parse(body, parser, result), reject));
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ProblemException rejected ? rejected : new IllegalStateException(e);
        }
    }

    /** The reader has already released its reservation, so the body is reserved again until it has been parsed. */
    private <T> void parse(byte[] body, Function<byte[], T> parser, CompletableFuture<T> result) {
        if (!reader.budget().tryReserve(body.length)) {
            result.completeExceptionally(new ProblemException(Problem.overloaded()));
            return;
        }
        Thread.startVirtualThread(() -> {
            parsing.lock();
            try {
                result.complete(parser.apply(body));
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            } finally {
                parsing.unlock();
                reader.budget().release(body.length);
            }
        });
    }
}
