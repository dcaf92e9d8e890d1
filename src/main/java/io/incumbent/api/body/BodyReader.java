package io.incumbent.api.body;

import io.incumbent.api.http.Problem;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads a request body within limits on size, memory, and time. The built-in limits of Quarkus are not sufficient,
 * because its 413 response has no body and its read timeout restarts with every byte.
 *
 * @param maxBytes the maximum size of a body
 * @param timeout the maximum time from the end of the headers to the end of the body
 * @param budget the memory budget that all requests share
 * @param budgetExhaustedProblem the response to send when the budget is exhausted
 */
public record BodyReader(
        Vertx vertx, long maxBytes, Duration timeout, BodyBudget budget, Problem budgetExhaustedProblem) {

    /**
     * Reads the body on the event loop of the connection, and invokes exactly one of the callbacks once.
     *
     * @param onBody receives the complete body
     * @param onRejected receives the problem if the body is too large, too slow, or compressed, or if the connection is
     *     closed
     */
    public void read(HttpServerRequest request, Consumer<byte[]> onBody, Consumer<Problem> onRejected) {
        if (request.response().closed()) { // No handler would be called, so the request would wait for the timeout.
            onRejected.accept(Problem.of(400));
            return;
        }
        if (declaredLength(request) > maxBytes) {
            onRejected.accept(tooLarge());
            return;
        }
        var encoding = request.getHeader(HttpHeaders.CONTENT_ENCODING);
        if (encoding != null && !HttpHeaderValues.IDENTITY.contentEqualsIgnoreCase(encoding)) {
            request.response().putHeader(HttpHeaders.ACCEPT_ENCODING, HttpHeaderValues.IDENTITY);
            onRejected.accept(Problem.of(
                    415,
                    "Content-Encoding %s is not supported. Send the body uncompressed and omit the header."
                            .formatted(LogText.quoted(encoding))));
            return;
        }
        if (HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
        new PendingBody(request, onBody, onRejected).start();
    }

    /** A body that is being received. Its state is confined to the event loop of the connection. */
    private final class PendingBody {

        private final HttpServerRequest request;
        private final Consumer<byte[]> onBody;
        private final Consumer<Problem> onRejected;
        private SegmentedBuffer body = new SegmentedBuffer();
        private long timerId = -1;
        private boolean finished;

        PendingBody(HttpServerRequest request, Consumer<byte[]> onBody, Consumer<Problem> onRejected) {
            this.request = request;
            this.onBody = onBody;
            this.onRejected = onRejected;
        }

        void start() {
            // Most bodies arrive with the headers. Deferring this call lets them finish without a timer.
            vertx.runOnContext(_ -> startTimeout());
            request.handler(this::append);
            request.exceptionHandler(_ -> reject(Problem.of(400))); // The connection was closed.
            request.endHandler(_ -> {
                if (finish()) {
                    var bytes = body.toBytes();
                    body = new SegmentedBuffer(); // Frees the segments now instead of after the response.
                    onBody.accept(bytes);
                }
            });
            request.resume();
        }

        private void startTimeout() {
            if (!finished) {
                timerId = vertx.setTimer(timeout.toMillis(), _ -> reject(timedOut()));
            }
        }

        private void append(Buffer chunk) {
            if (finished) {
                return;
            }
            if (!budget.tryReserve(chunk.length())) {
                reject(budgetExhaustedProblem);
                return;
            }
            body.append(chunk);
            if (body.length > maxBytes) {
                reject(tooLarge());
            }
        }

        private void reject(Problem problem) {
            if (finish()) {
                body = new SegmentedBuffer();
                request.handler(_ -> {}); // Discard the rest of the body.
                onRejected.accept(problem);
            }
        }

        /** Cancels the timeout and releases the reserved memory. Returns false if the read had already finished. */
        private boolean finish() {
            if (finished) {
                return false;
            }
            finished = true;
            vertx.cancelTimer(timerId);
            budget.release(body.length);
            return true;
        }
    }

    private Problem timedOut() {
        return Problem.of(408, "The complete request body was not received within " + DurationText.of(timeout) + ".");
    }

    private Problem tooLarge() {
        return Problem.of(413, "The request body exceeds the limit of %d bytes.".formatted(maxBytes));
    }

    /** Returns the Content-Length, or 0 if there is none. */
    private static long declaredLength(HttpServerRequest request) {
        var length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        try {
            return length == null ? 0 : Long.parseLong(length);
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE; // An overflow, because the HTTP decoder has already rejected non-numeric values.
        }
    }

    /** Collects a body in segments. A single growing buffer would take up to three times the size of its content. */
    private static final class SegmentedBuffer {

        private static final int SEGMENT_BYTES = 32 * 1024;

        private final List<byte[]> segments = new ArrayList<>();
        private Buffer tail = Buffer.buffer(0);
        private int length;

        void append(Buffer chunk) {
            length += chunk.length();
            if (tail.appendBuffer(chunk).length() >= SEGMENT_BYTES) {
                segments.add(tail.getBytes());
                tail = Buffer.buffer(0);
            }
        }

        byte[] toBytes() {
            var all = ByteBuffer.allocate(length);
            segments.forEach(all::put);
            tail.getBytes(all.array(), all.position());
            return all.array();
        }
    }
}
