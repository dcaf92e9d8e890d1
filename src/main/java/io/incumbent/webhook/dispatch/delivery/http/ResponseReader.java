package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.webhook.dispatch.delivery.http.SendResult.Response;
import io.netty.handler.codec.http.HttpStatusClass;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import java.util.Optional;

/** Reads an HTTP response. If the body exceeds the size limit, the rest is discarded and the status still counts. */
final class ResponseReader {

    private static final int MAX_BODY_BYTES = 64 * 1024;

    /** The number of body bytes to keep, which is enough for an excerpt in any encoding. */
    static final int MAX_EXCERPT_BYTES = 800;

    private final HttpClientResponse response;
    private final Promise<Response> promise = Promise.promise();
    private final Buffer excerpt = Buffer.buffer();
    private int bytesRead;

    private ResponseReader(HttpClientResponse response) {
        this.response = response;
    }

    /** Starts reading the body. Must be called on the thread that received the headers, or the body is lost. */
    static Future<Response> readFully(HttpClientResponse response) {
        var reader = new ResponseReader(response);
        response.handler(reader::read).exceptionHandler(reader::fail).endHandler(_ -> reader.complete());
        return reader.promise.future();
    }

    private void read(Buffer chunk) {
        excerpt.appendBuffer(chunk, 0, Math.min(chunk.length(), MAX_EXCERPT_BYTES - excerpt.length()));
        bytesRead += chunk.length();
        if (bytesRead > MAX_BODY_BYTES) {
            complete();
            response.request().connection().close();
        }
    }

    /** An error status is a result even if its body is cut off. A success counts only if the response is complete. */
    private void fail(Throwable cause) {
        if (HttpStatusClass.SUCCESS.contains(response.statusCode())) {
            promise.tryFail(cause);
        } else {
            complete();
        }
    }

    private void complete() {
        promise.tryComplete(new Response(
                response.statusCode(),
                Optional.ofNullable(response.getHeader("Retry-After")),
                Optional.ofNullable(response.getHeader("Location")),
                excerpt.toString()));
    }
}
