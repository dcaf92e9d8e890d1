package io.incumbent.proxy;

import io.netty.channel.Channel;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** A connection from a client or from another proxy. */
final class ClientConnection {

    private final Channel channel;
    private final BooleanSupplier shedding;
    private final InputMeter meter;

    /** A pipelined request begins before the previous response has been flushed, so there can be several. */
    private final List<Exchange> exchanges = new ArrayList<>(1);

    private long idleSince = System.nanoTime();
    private boolean closing;

    /** @param shedding whether connections are to be closed after their next response */
    ClientConnection(Channel channel, BooleanSupplier shedding, LongConsumer onInputChanged) {
        this.channel = channel;
        this.shedding = shedding;
        this.meter = new InputMeter(
                channel, () -> exchanges.isEmpty() || exchanges.getLast().isBodyFlowing(), onInputChanged);
    }

    void onStarted(Exchange exchange) {
        exchanges.add(exchange);
    }

    /** @param last whether the response must be the last one, even if the proxy is not shedding connections */
    void beforeResponse(HttpServerResponse response, boolean last) {
        if (last || shedding.getAsBoolean()) {
            closing = true;
            response.putHeader("Connection", "close");
        }
    }

    /** Discards the rest of the body. Closing a connection with unread data could destroy the response. */
    void onFinished(Exchange exchange, HttpServerRequest request) {
        exchanges.remove(exchange);
        idleSince = System.nanoTime();
        meter.onRequestFinished();
        if (request.isEnded()) {
            closeIfDone();
        } else {
            request.handler(null).endHandler(_ -> closeIfDone()).resume();
        }
    }

    private void closeIfDone() {
        if (closing && exchanges.isEmpty()) {
            var _ = channel.close();
        }
    }

    void onClosed() {
        List.copyOf(exchanges).forEach(Exchange::finish);
    }

    /** Frees the connection's memory. */
    void evict() {
        closing = true;
        List.copyOf(exchanges).forEach(exchange -> exchange.fail(Rejection.OVERLOADED));
        channel.flush();
        abort();
    }

    void abort() {
        ProxyTransport.abort(channel);
    }

    boolean isClosing() {
        return closing;
    }

    boolean isIdleFor(Duration duration, long now) {
        return exchanges.isEmpty() && now - idleSince >= duration.toNanos();
    }

    boolean isWritable() {
        return channel.isWritable();
    }

    long inputBytes() {
        return meter.bytes();
    }
}
