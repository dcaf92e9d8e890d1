package io.incumbent.proxy;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.proxy.ScriptedExchange.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Plays the client's part of each {@link ScriptedExchange}, and collects what both sides receive. */
final class ScriptedClient implements AutoCloseable {

    /** After this time, which an overloaded machine can exceed, the proxy itself responds with HTTP 100. */
    private static final Duration CONTINUE_TIMEOUT = Duration.ofSeconds(1);

    private final int port;
    private final boolean proxied;
    private final List<String> transcript = new ArrayList<>();
    private Endpoint endpoint;
    private long startedAt;
    private boolean reused;

    ScriptedClient(int port, boolean proxied) throws IOException {
        this.port = port;
        this.proxied = proxied;
        endpoint = connect(port);
    }

    private static Endpoint connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Wire.TIMEOUT_MILLIS);
        return Endpoint.of(socket);
    }

    /** Plays one exchange, or several that are pipelined, and returns what each side has received. */
    List<String> play(List<ExchangeRun> runs) throws Exception {
        transcript.clear();
        startedAt = System.nanoTime();
        if (endpoint.socket().isClosed()) {
            endpoint = connect(port);
            reused = false;
        }
        var last = runs.getLast().script();
        var response = exchange(runs);
        if (last.kind() == Kind.SURPLUS && !proxied) {
            close(); // Only the proxy protects a client from surplus bytes.
        } else if (last.kind() == Kind.HALF_CLOSE || !ReceivedMessage.isPersistent(last.request().head)) {
            if (response.isComplete()) {
                endpoint.awaitDisconnect();
            }
            close();
        } else if (!response.allowsReuse()) {
            close();
        }
        for (var run : runs) {
            transcript.add("application: " + run.applicationView().get(Wire.TIMEOUT_MILLIS, MILLISECONDS));
        }
        return List.copyOf(transcript);
    }

    private ReceivedMessage exchange(List<ExchangeRun> runs) throws Exception {
        var run = runs.getLast();
        var script = run.script();
        var request = script.request();
        var socket = endpoint.socket();
        int cutInBody = Math.max(request.cut, request.headLength);
        return switch (script.kind()) {
            case PLAIN, PIPELINED, HALF_CLOSE, SURPLUS -> pipeline(runs);
            case CONTINUE_ACCEPTED, CONTINUE_IGNORED -> {
                request.write(socket, 0, request.headLength);
                run.upload().awaitArrival(request.headLength);
                if (script.kind() == Kind.CONTINUE_ACCEPTED) {
                    transcript.add("client: " + new ReceivedMessage(endpoint.input()).endToEndHead());
                }
                request.write(socket, request.headLength, request.length);
                yield receive(run);
            }
            case CONTINUE_REFUSED -> {
                request.write(socket, 0, request.headLength);
                var response = receive(run);
                endpoint.disconnect(script.reset());
                yield response;
            }
            case EARLY_RESPONSE, APPLICATION_ABORTS_REQUEST -> {
                var writer = endpoint.inBackground(() -> request.write(socket, 0, cutInBody));
                var response = receive(run);
                if (response.allowsReuse() && ReceivedMessage.isPersistent(request.head)) {
                    writer.get();
                    request.write(socket, cutInBody, request.length);
                } else {
                    close();
                }
                yield response;
            }
            case DUPLEX ->
                receiveDuring(run, () -> {
                    request.write(socket, 0, cutInBody);
                    run.download().awaitArrival(script.response().cut);
                    request.write(socket, cutInBody, request.length);
                });
            case CLIENT_ENDS_TUNNEL, APPLICATION_ENDS_TUNNEL -> tunnel(run);
            case CLIENT_ABORTS_REQUEST ->
                receiveDuring(run, () -> {
                    int head = Math.min(request.cut, request.headLength);
                    request.write(socket, 0, head);
                    run.upload().awaitArrival(head);
                    request.write(socket, head, request.cut);
                    run.upload().awaitArrival(script.abrupt() ? 0 : request.cut);
                    endpoint.disconnect(script.reset());
                });
            case CLIENT_ABORTS_RESPONSE ->
                receiveDuring(run, () -> {
                    request.write(socket);
                    run.upload().awaitEnd();
                    run.download().awaitArrival(script.response().cut);
                    endpoint.disconnect(script.reset());
                });
            case APPLICATION_ABORTS_RESPONSE -> {
                request.write(socket);
                yield receive(run);
            }
        };
    }

    private ReceivedMessage pipeline(List<ExchangeRun> runs) throws Exception {
        var socket = endpoint.socket();
        var writer = endpoint.inBackground(() -> {
            for (var run : runs) {
                run.script().request().write(socket);
                if (run.script().kind() == Kind.HALF_CLOSE) {
                    socket.shutdownOutput();
                }
            }
        });
        for (var run : runs.subList(0, runs.size() - 1)) {
            receive(run);
        }
        var response = receive(runs.getLast());
        assertThat(response.isComplete())
                .as("all responses are complete: %s", transcript)
                .isTrue();
        writer.get();
        return response;
    }

    private ReceivedMessage tunnel(ExchangeRun run) throws Exception {
        var script = run.script();
        var request = script.request();
        var response = receiveDuring(run, () -> {
            request.write(endpoint.socket(), 0, request.headLength);
            run.download().awaitArrival(script.response().headLength);
            request.write(endpoint.socket(), request.headLength, request.length);
        });
        if (script.kind() == Kind.APPLICATION_ENDS_TUNNEL) {
            endpoint.awaitDisconnect();
            close();
        } else {
            run.upload().awaitArrival(script.reset() ? request.length : 0);
            endpoint.disconnect(script.reset());
        }
        return response;
    }

    private ReceivedMessage receiveDuring(ExchangeRun run, Endpoint.Action action) throws Exception {
        var writer = endpoint.inBackground(action);
        var response = receive(run);
        writer.get();
        return response;
    }

    private ReceivedMessage receive(ExchangeRun run) throws Exception {
        var script = run.script();
        var response = new ReceivedMessage(endpoint.input());
        if (script.kind().expectsContinue()
                && response.hasStatus(100)
                && System.nanoTime() - startedAt >= CONTINUE_TIMEOUT.toNanos()) {
            response = new ReceivedMessage(endpoint.input());
        }
        if (response.hasHead() && !response.hasStatus(502)) {
            run.download().receive(response);
        }
        if (proxied && script.request().head.contains("HTTP/1.0")) {
            assertThat(response.isChunked())
                    .as("an HTTP/1.0 client receives chunks")
                    .isFalse();
        }
        transcript.add("client: " + describe(script, response));
        reused = true;
        return response;
    }

    private String describe(ScriptedExchange script, ReceivedMessage response) {
        boolean aborted = script.kind() == Kind.APPLICATION_ABORTS_RESPONSE;
        if (script.kind() == Kind.APPLICATION_ABORTS_REQUEST
                || (aborted && script.response().cut < script.response().headLength)) {
            boolean mayRetry = reused && script.request().head.matches("(?s)(GET|HEAD) .*");
            boolean failed = response.hasHead() ? proxied && response.hasStatus(502) : !proxied || mayRetry;
            return failed
                    ? "no response, which a proxy reports as 502 unless the client may retry"
                    : response.toString();
        }
        // A reset can discard any bytes that are still on their way, including the head.
        return aborted && script.abrupt() && !response.isComplete() ? "truncated" : response.toString();
    }

    @Override
    public void close() throws IOException {
        endpoint.close();
    }
}
