package io.incumbent.proxy;

import io.incumbent.proxy.ScriptedExchange.Kind;
import io.incumbent.proxy.ScriptedMessage.Framing;
import io.incumbent.stores.Acceptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Plays the application's part of each {@link ScriptedExchange}, and reports what it receives. */
final class ScriptedApplication implements AutoCloseable {

    /** The faults that belong to no exchange, such as a request that arrives twice. */
    final Queue<Throwable> faults = new ConcurrentLinkedQueue<>();

    private final Map<String, ExchangeRun> expected = new ConcurrentHashMap<>();
    private final Acceptor acceptor;

    ScriptedApplication(int port) throws IOException {
        acceptor = new Acceptor(
                new ServerSocket(port, 128, InetAddress.getLoopbackAddress()),
                socket -> Thread.startVirtualThread(() -> serve(socket)));
    }

    ExchangeRun expect(ScriptedExchange script) {
        var run = new ExchangeRun(script);
        if (script.kind() == Kind.CLIENT_ABORTS_REQUEST && script.request().cut < script.request().headLength) {
            run.applicationView().complete("nothing");
        } else {
            expected.put(script.path(), run);
        }
        return run;
    }

    private void serve(Socket socket) {
        try (var endpoint = Endpoint.of(socket)) {
            boolean reusable = true;
            while (reusable) {
                var request = new ReceivedMessage(endpoint.input());
                reusable = request.hasHead() && serve(endpoint, request);
            }
        } catch (Exception | AssertionError e) {
            faults.add(e);
        }
    }

    /** Returns whether the connection can carry another request. */
    private boolean serve(Endpoint endpoint, ReceivedMessage request) throws IOException {
        var run = expected.remove(request.path());
        if (run == null) {
            throw new AssertionError("unexpected request: " + request.endToEndHead());
        }
        var script = run.script();
        try {
            play(run, endpoint, request);
        } catch (Exception | AssertionError e) {
            run.applicationView().completeExceptionally(e);
            return false;
        }
        run.applicationView().complete(describe(script, request));
        if (!request.allowsReuse() || endpoint.socket().isClosed()) {
            return false;
        }
        if (!ReceivedMessage.isPersistent(script.response().head)) {
            endpoint.awaitDisconnect(); // Closing first would usually hide that the proxy reuses the connection.
            return false;
        }
        return true;
    }

    /** Leaves out what depends on timing. */
    private static String describe(ScriptedExchange script, ReceivedMessage request) {
        if (script.kind() == Kind.EARLY_RESPONSE && !keepsUploading(script)) {
            return request.endToEndHead();
        }
        boolean aborted = script.kind() == Kind.APPLICATION_ABORTS_REQUEST
                || (script.kind() == Kind.CLIENT_ABORTS_REQUEST && script.abrupt());
        return aborted && !request.isComplete() ? "truncated, " + request.endToEndHead() : request.toString();
    }

    /** After a successful response on a connection that stays open, the application still needs the whole body. */
    private static boolean keepsUploading(ScriptedExchange script) {
        var heads = script.response().head + script.request().head;
        return heads.startsWith("HTTP/1.1 2")
                && !heads.contains("HTTP/1.0")
                && ReceivedMessage.isPersistent(heads)
                && script.response().framing != Framing.UNTIL_CLOSE;
    }

    private static void play(ExchangeRun run, Endpoint endpoint, ReceivedMessage request) throws Exception {
        var script = run.script();
        var response = script.response();
        var socket = endpoint.socket();
        switch (script.kind()) {
            case PLAIN, PIPELINED, HALF_CLOSE, CONTINUE_IGNORED, CONTINUE_ACCEPTED -> {
                if (script.kind() == Kind.CONTINUE_ACCEPTED) {
                    new Wire(socket).send("HTTP/1.1 100 Continue\n\n");
                }
                run.upload().receive(request);
                finish(response, socket, 0);
            }
            case CONTINUE_REFUSED, EARLY_RESPONSE -> {
                finish(response, socket, 0);
                run.upload().receive(request);
            }
            case DUPLEX -> {
                var writer = endpoint.inBackground(() -> response.write(socket, 0, response.cut));
                run.upload().receive(request);
                writer.get();
                finish(response, socket, response.cut);
            }
            case SURPLUS -> {
                run.upload().receive(request);
                response.writeWithSurplus(socket);
            }
            case CLIENT_ENDS_TUNNEL, APPLICATION_ENDS_TUNNEL -> {
                var writer = endpoint.inBackground(() -> response.write(socket));
                run.upload().receive(request);
                writer.get();
                if (script.kind() == Kind.CLIENT_ENDS_TUNNEL) {
                    endpoint.awaitDisconnect();
                } else {
                    run.download().awaitArrival(script.reset() ? response.length : 0);
                    endpoint.disconnect(script.reset());
                }
            }
            case CLIENT_ABORTS_REQUEST -> run.upload().receive(request);
            case CLIENT_ABORTS_RESPONSE -> {
                run.upload().receive(request);
                var writer = endpoint.inBackground(() -> response.write(socket, 0, response.cut));
                endpoint.awaitDisconnect();
                writer.get();
            }
            case APPLICATION_ABORTS_REQUEST -> {
                var reader = endpoint.inBackground(() -> run.upload().receive(request));
                run.upload().awaitArrival(script.abrupt() ? 0 : script.request().cut);
                endpoint.disconnect(script.reset());
                reader.get();
            }
            case APPLICATION_ABORTS_RESPONSE -> {
                run.upload().receive(request);
                response.write(socket, 0, response.cut);
                run.download().awaitArrival(script.abrupt() ? 0 : response.cut);
                endpoint.disconnect(script.reset());
            }
        }
    }

    private static void finish(ScriptedMessage response, Socket socket, int from) throws Exception {
        response.write(socket, from, response.length);
        if (response.framing == Framing.UNTIL_CLOSE) {
            socket.shutdownOutput();
        }
    }

    @Override
    public void close() {
        acceptor.close();
    }
}
