package io.incumbent.api.events;

import io.incumbent.api.access.Visibility;
import io.incumbent.election.LeadershipState.PublicRole;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.List;
import java.util.function.BiFunction;

/** The event stream of one client. All methods except {@link #eventLoop} must be called on its event loop. */
final class EventStream {

    /** The write queue fits more than a day of events, so a full queue means that the client has stopped reading. */
    private static final int MAX_UNREAD_BYTES = 16 * 1024;

    private final HttpServerRequest request;
    private final Visibility visibility;
    private final HttpServerResponse response;
    private final Channel channel;
    private final boolean http2;
    private final Runnable onDropped;
    private long lastSentNumber;
    private boolean dropped;

    /** Creates a stream that resumes after the event with the given sequence number. */
    EventStream(HttpServerRequest request, Visibility visibility, Runnable onDropped, long lastSentNumber) {
        this.request = request;
        this.visibility = visibility;
        this.onDropped = onDropped;
        this.response = request.response();
        this.channel = ((ConnectionBase) request.connection()).channel();
        this.http2 = request.version() == HttpVersion.HTTP_2;
        this.lastSentNumber = lastSentNumber;
        response.setWriteQueueMaxSize(MAX_UNREAD_BYTES);
    }

    EventLoop eventLoop() {
        return channel.eventLoop();
    }

    /** This is checked for every event, because a token can expire or be revoked while the stream is open. */
    boolean showsDetails() {
        return visibility.showsDetails(request);
    }

    /** Sends the events that the client has not received, and ends the stream if this instance has stopped. */
    void send(List<LeadershipEvent> events, BiFunction<LeadershipEvent, Boolean, Buffer> encoder) {
        for (var event : events) {
            if (event.number() > lastSentNumber) {
                lastSentNumber = event.number();
                write(encoder.apply(event, showsDetails()));
            }
        }
        if (events.getLast().state().role() == PublicRole.STOPPED && !response.ended() && !response.closed()) {
            var _ = response.end();
        }
    }

    /**
     * Writes to the stream, or disconnects the client if it has stopped reading. The client can catch up on missed
     * events when it reconnects.
     */
    void write(Buffer content) {
        if (dropped || response.ended() || response.closed()) {
            return;
        }
        if (response.writeQueueFull()) {
            dropped = true;
            onDropped.run();
            if (http2) {
                response.reset();
            } else {
                var _ = channel.close(); // Close the channel without waiting for unsent data.
            }
        } else {
            var _ = response.write(content);
        }
    }
}
