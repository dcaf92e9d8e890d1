package io.incumbent.election.redis.client;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Sends a request to equivalent servers, one after another, and uses the first successful response. It does not wait
 * for an unresponsive server to time out, which would take longer than the election's call timeout. Earlier attempts
 * keep running, so the request also succeeds if every server is slow.
 */
final class HedgedRequest<S, T> {

    /** How long an attempt runs before the next one starts. It exceeds the DNS wait in {@link HostRefresh}. */
    static final long DELAY_MILLIS = 200;

    private final Vertx vertx;
    private final List<S> servers;
    private final Function<S, Future<T>> attempt;
    private final Promise<T> result = Promise.promise();
    private final List<Throwable> failures = new ArrayList<>();
    private int started;

    private HedgedRequest(Vertx vertx, List<S> servers, Function<S, Future<T>> attempt) {
        this.vertx = vertx;
        this.servers = servers;
        this.attempt = attempt;
    }

    /**
     * Returns the first successful response. If all attempts fail, an error reply takes precedence over a network
     * error, because it points to a setting.
     *
     * @param attempt queries one server, and must have its own timeout
     */
    static <S, T> Future<T> send(Vertx vertx, List<S> servers, Function<S, Future<T>> attempt) {
        var request = new HedgedRequest<>(vertx, servers, attempt);
        request.start(0);
        return request.result.future();
    }

    private void start(int index) {
        if (result.future().isComplete() || !markStarted(index)) {
            return;
        }
        long timer = vertx.setTimer(DELAY_MILLIS, _ -> start(index + 1));
        Future.succeededFuture(servers.get(index)).compose(attempt).onComplete(response -> {
            vertx.cancelTimer(timer);
            if (response.succeeded()) {
                result.tryComplete(response.result());
            } else if (addFailure(response.cause()) == servers.size()) {
                result.fail(failures.getFirst());
            } else {
                start(index + 1);
            }
        });
    }

    /** Returns true at most once per attempt, because both the previous attempt's timer and its failure start it. */
    private synchronized boolean markStarted(int index) {
        if (index != started || index == servers.size()) {
            return false;
        }
        started++;
        return true;
    }

    /** Records a failure, with error replies first, and returns the number of failed attempts. */
    private synchronized int addFailure(Throwable error) {
        boolean isErrorReply = error instanceof Response;
        failures.add(isErrorReply ? 0 : failures.size(), error);
        return failures.size();
    }
}
