package io.incumbent.proxy;

import io.incumbent.proxy.ScriptedMessage.Framing;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * What a client and an application do in one generated exchange.
 *
 * @param reset whether a disconnect is a TCP reset
 * @param abrupt whether a side disconnects without waiting until its bytes have arrived
 */
record ScriptedExchange(
        String path, Kind kind, ScriptedMessage request, ScriptedMessage response, boolean reset, boolean abrupt) {

    enum Kind {
        PLAIN,
        /** The client sends its next request without waiting for the response. */
        PIPELINED,
        HALF_CLOSE,
        CONTINUE_ACCEPTED,
        CONTINUE_REFUSED,
        CONTINUE_IGNORED,
        /** The response ends before the request does. */
        EARLY_RESPONSE,
        /** Both bodies flow at the same time. */
        DUPLEX,
        SURPLUS,
        CLIENT_ENDS_TUNNEL,
        APPLICATION_ENDS_TUNNEL,
        CLIENT_ABORTS_REQUEST,
        CLIENT_ABORTS_RESPONSE,
        APPLICATION_ABORTS_REQUEST,
        APPLICATION_ABORTS_RESPONSE;

        boolean expectsContinue() {
            return this == CONTINUE_ACCEPTED || this == CONTINUE_REFUSED || this == CONTINUE_IGNORED;
        }

        boolean isTunnel() {
            return this == CLIENT_ENDS_TUNNEL || this == APPLICATION_ENDS_TUNNEL;
        }

        private boolean needsRequestBody() {
            return expectsContinue() || this == EARLY_RESPONSE || this == DUPLEX || this == APPLICATION_ABORTS_REQUEST;
        }
    }

    /** A body of this size overflows the socket buffers of a connection whose reader stalls. */
    static final int LARGE = 5 << 20;

    private static final String UPGRADE = "Connection: Upgrade\nUpgrade: websocket\n";

    /** Generates the exchanges of one client, which keeps its connection for as long as HTTP allows. */
    static List<ScriptedExchange> generate(long seed) {
        var random = new SplittableRandom(seed);
        var exchanges = new ArrayList<ScriptedExchange>();
        int count = random.nextInt(1, 6);
        var kind = Kind.PLAIN;
        while (exchanges.size() < count || kind == Kind.PIPELINED) {
            kind = kindAfter(kind, random);
            exchanges.add(generate(random, "/" + seed + "/" + exchanges.size(), kind));
        }
        return exchanges;
    }

    private static Kind kindAfter(Kind previous, RandomGenerator random) {
        if (previous == Kind.PIPELINED) {
            return pick(random, Kind.PIPELINED, Kind.PLAIN, Kind.HALF_CLOSE);
        }
        return random.nextInt(3) == 0
                ? pick(random, Kind.PLAIN, Kind.APPLICATION_ABORTS_RESPONSE) // These have the most variants.
                : pick(random, Kind.values());
    }

    private static ScriptedExchange generate(RandomGenerator random, String path, Kind kind) {
        ScriptedMessage request;
        ScriptedMessage response;
        if (kind.isTunnel()) {
            request = upgrade(random, "GET " + path + " HTTP/1.1\nHost: shop\n");
            response = upgrade(random, "HTTP/1.1 101 Switching Protocols\n");
        } else {
            var method = kind.needsRequestBody()
                    ? pick(random, "POST", "PUT", "PATCH")
                    : pick(random, "GET", "GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS", "PROPFIND");
            request = request(random, kind, method, path);
            response = response(random, kind, method);
        }
        // Only a reset truncates a body that ends with its connection.
        boolean needsReset = kind == Kind.APPLICATION_ABORTS_RESPONSE
                && response.framing == Framing.UNTIL_CLOSE
                && response.cut >= response.headLength;
        return new ScriptedExchange(
                path, kind, request, response, needsReset || random.nextBoolean(), random.nextInt(3) == 0);
    }

    private static ScriptedMessage upgrade(RandomGenerator random, String start) {
        return new ScriptedMessage(random, start + UPGRADE + headers(random), Framing.UNTIL_CLOSE, size(random));
    }

    private static ScriptedMessage request(RandomGenerator random, Kind kind, String method, String path) {
        boolean http10 = kind != Kind.PIPELINED && !kind.expectsContinue() && random.nextInt(4) == 0;
        var head = method + " " + path + pick(random, "", "?", "?a=%2F&b={c|d}/../e")
                + (http10 ? " HTTP/1.0" : " HTTP/1.1") + "\nHost: shop\n"
                + connection(random, kind) + headers(random)
                + (kind.expectsContinue() ? "Expect: 100-continue\n" : "");
        var framing = http10 ? Framing.LENGTH : pick(random, Framing.LENGTH, Framing.CHUNKED);
        if (kind.needsRequestBody()) {
            return new ScriptedMessage(random, head, framing, Math.max(1, size(random)));
        }
        boolean hasBody = random.nextInt(8) < (method.startsWith("P") ? 7 : 1);
        return new ScriptedMessage(random, head, hasBody ? framing : Framing.NONE, size(random));
    }

    private static ScriptedMessage response(RandomGenerator random, Kind kind, String method) {
        boolean http10 = kind != Kind.PIPELINED && random.nextInt(6) == 0;
        var status = kind != Kind.DUPLEX && random.nextInt(6) == 0
                ? pick(random, "204 No Content", "304 Not Modified")
                : pick(random, "200 OK", "200 ", "201 Fine", "302 Found", "413 Too Large", "421 No", "503 Busy");
        var head = (http10 ? "HTTP/1.0 " : "HTTP/1.1 ") + status + "\n" + connection(random, kind);
        var framing = http10 ? Framing.LENGTH : pick(random, Framing.LENGTH, Framing.CHUNKED);
        int size = random.nextInt(100); // The proxy gets such a response and its surplus bytes in one read.
        if (kind != Kind.SURPLUS) {
            head += headers(random) + pick(random, "", "", "", "Content-Type: text/event-stream\n");
            size = size(random);
            if (kind != Kind.PIPELINED && random.nextInt(3) == 0) {
                framing = Framing.UNTIL_CLOSE;
            }
        }
        if (status.startsWith("204")) {
            return new ScriptedMessage(random, head, Framing.NONE, 0);
        }
        if (status.startsWith("304") || method.equals("HEAD")) {
            return new ScriptedMessage(random, head + framing.header(size), Framing.NONE, 0);
        }
        return new ScriptedMessage(random, head, framing, size);
    }

    private static String connection(RandomGenerator random, Kind kind) {
        return kind == Kind.PIPELINED || random.nextInt(3) > 0
                ? ""
                : "Connection: " + pick(random, "keep-alive", "Keep-Alive", "close", "x, Close") + "\n";
    }

    private static String headers(RandomGenerator random) {
        var headers = new StringBuilder();
        for (int i = random.nextInt(5); i > 0; i--) {
            headers.append(pick(random, "Cookie", "Set-Cookie", "Expires", "ETag", "x_custom"))
                    .append(pick(random, ": ", ":"))
                    .append(pick(random, "", "0", "a=1, b=\"2\"", "caf\303\251", "v".repeat(random.nextInt(6_000))))
                    .append('\n');
        }
        return headers.toString();
    }

    private static int size(RandomGenerator random) {
        if (random.nextInt(60) == 0) {
            return LARGE + random.nextInt(LARGE);
        }
        int scale = 1 << random.nextInt(18);
        return random.nextBoolean() ? random.nextInt(scale) : scale + random.nextInt(-1, 2);
    }

    @SafeVarargs
    static <T> T pick(RandomGenerator random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
