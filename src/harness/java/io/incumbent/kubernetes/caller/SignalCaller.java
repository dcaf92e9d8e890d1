package io.incumbent.kubernetes.caller;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends signals at a fixed rate, each on a new connection, until it is killed. With every fifth signal, it also checks
 * which instances report being the leader. The check uses the health probe, because a response from the application API
 * has a validity period that would delay the next handover.
 *
 * <p>Prints one line per response for {@code CallLog} to parse: {@code signal} or {@code leads}, the request and
 * response times in milliseconds on the monotonic clock, and the result. For a signal without a response, it also
 * prints {@code unanswered}, the key and the error.
 */
public final class SignalCaller {

    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
    private static final int READ_TIMEOUT_MILLIS = Integer.getInteger("timeout", 3_000);
    private static final int NO_RESPONSE = 0;

    private record Response(int status, String body) {}

    private SignalCaller() {}

    /**
     * Runs the caller. The arguments are the Service URL, a DNS name that resolves to all instances, their management
     * port, and the number of signals per second.
     */
    public static void main(String[] arguments) throws IOException {
        System.setProperty("http.keepAlive", "false");
        System.setProperty("networkaddress.cache.ttl", "0");
        startTarget();
        var service = arguments[0];
        var instancesHost = arguments[1];
        int port = Integer.parseInt(arguments[2]);
        long intervalNanos = 1_000_000_000L / Integer.parseInt(arguments[3]);
        for (long n = 0, nextSendAt = System.nanoTime(); !Thread.interrupted(); n++, nextSendAt += intervalNanos) {
            var key = "call-" + n;
            Thread.startVirtualThread(() -> send(service, key));
            if (n % 5 == 0) {
                Thread.startVirtualThread(() -> pollInstances(instancesHost, port));
            }
            LockSupport.parkNanos(nextSendAt + intervalNanos - System.nanoTime());
        }
    }

    /** Starts a delivery target that logs each request as {@code delivered <original key> <delivery key>}. */
    private static void startTarget() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/", exchange -> {
            var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            System.out.printf(
                    "delivered %s %s%n",
                    jsonField(body, "call"), exchange.getRequestHeaders().getFirst("Idempotency-Key"));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
    }

    private static void send(String service, String key) {
        long sentAt = nowMillis();
        var response = request("POST", service + "/signals?source=caller", key);
        System.out.printf(
                "signal %d %d %d %s %s%n",
                sentAt,
                nowMillis(),
                response.status(),
                jsonField(response.body(), "status"),
                jsonField(response.body(), "term"));
    }

    private static void pollInstances(String instancesHost, int port) {
        try {
            for (var address : InetAddress.getAllByName(instancesHost)) {
                Thread.startVirtualThread(() -> {
                    long sentAt = nowMillis();
                    var response =
                            request("GET", "http://%s:%d/q/health/group/leader".formatted(urlHost(address), port), "");
                    if (jsonField(response.body(), "role").equals("leader")) {
                        System.out.printf(
                                "leads %d %d %s %s%n",
                                sentAt, nowMillis(), address.getHostAddress(), jsonField(response.body(), "term"));
                    }
                });
            }
        } catch (IOException e) {
            // No instance has an address at the moment.
        }
    }

    private static String urlHost(InetAddress address) {
        return address.getHostAddress().contains(":") ? "[" + address.getHostAddress() + "]" : address.getHostAddress();
    }

    private static Response request(String method, String url, String key) {
        HttpURLConnection connection = null;
        try {
            connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
            connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
            connection.setReadTimeout(READ_TIMEOUT_MILLIS);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Connection", "close");
            if (method.equals("POST")) {
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setRequestProperty("Idempotency-Key", key);
                connection.setDoOutput(true);
                try (var body = connection.getOutputStream()) {
                    body.write(("{\"call\":\"" + key + "\"}").getBytes(StandardCharsets.UTF_8));
                }
            }
            int status = connection.getResponseCode();
            try (var body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return new Response(
                        status, body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            if (method.equals("POST")) {
                System.out.printf("unanswered %s: %s%n", key, e);
            }
            return new Response(NO_RESPONSE, "");
        } finally {
            if (connection != null) {
                connection.disconnect();
            }
        }
    }

    /**
     * Returns the value of a JSON field, or a dash if it is missing. Nested objects and escape sequences are not
     * supported. No JSON library is available, because only the JDK is on the class path.
     */
    private static String jsonField(String json, String name) {
        int index = json.indexOf("\"" + name + "\":");
        if (index < 0) {
            return "-";
        }
        int start = index + name.length() + 3;
        int end = start;
        while (end < json.length() && ",}".indexOf(json.charAt(end)) < 0) {
            end++;
        }
        return json.substring(start, end).replace("\"", "").strip();
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }
}
