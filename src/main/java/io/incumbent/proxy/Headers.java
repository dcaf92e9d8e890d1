package io.incumbent.proxy;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.httpproxy.ProxyRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rules for the headers that the proxy adds and removes. */
final class Headers {

    static final CharSequence TERM = HttpHeaders.createOptimized("Incumbent-Term");

    /** Names the instance that has passed a request to its target, so that it recognizes a loop. */
    static final CharSequence PROXY = HttpHeaders.createOptimized("Incumbent-Proxy");

    /** Marks a request from another proxy. Its value is {@link Route.Remote#nonce}. */
    static final CharSequence FORWARDED = HttpHeaders.createOptimized("Incumbent-Forwarded");

    /** Marks {@link Rejection#RETURNED}. */
    static final CharSequence RETURNED = HttpHeaders.createOptimized("Incumbent-Returned");

    private static final CharSequence FORWARDED_FOR = HttpHeaders.createOptimized("X-Forwarded-For");

    /** CGI, WSGI and PHP do not distinguish a hyphen from other punctuation in a header's name. */
    private static final Pattern RESERVED = Pattern.compile("(?i)incumbent.(term|proxy|forwarded)");

    private static final List<CharSequence> HOP_BY_HOP = Stream.of(
                    "Connection", "Keep-Alive", "Proxy-Connection", "Trailer", "Upgrade")
            .map(HttpHeaders::createOptimized)
            .toList();

    private static final Pattern NON_ASCII = Pattern.compile("\\P{ASCII}");

    private Headers() {}

    /** Returns whether the proxy can tell where the request ends. */
    static boolean isSupported(HttpServerRequest request) {
        var codings = request.headers().getAll(HttpHeaders.TRANSFER_ENCODING);
        return !request.method().equals(HttpMethod.CONNECT)
                && (codings.isEmpty()
                        || (codings.size() == 1
                                && "chunked".equalsIgnoreCase(codings.getFirst())
                                && !request.headers().contains(HttpHeaders.CONTENT_LENGTH)));
    }

    static boolean hasBody(HttpServerRequest request) {
        return mayExceed(request, 0);
    }

    /** Returns whether the body is longer than the given size, or has an unknown length. */
    static boolean mayExceed(HttpServerRequest request, int bytes) {
        var length = request.getHeader(HttpHeaders.CONTENT_LENGTH); // Netty has validated the value.
        return (length != null && Long.parseLong(length) > bytes)
                || request.headers().contains(HttpHeaders.TRANSFER_ENCODING);
    }

    static boolean isWebSocket(HttpServerRequest request) {
        return request.headers().contains(HttpHeaders.UPGRADE, HttpHeaders.WEBSOCKET, true)
                && request.method().equals(HttpMethod.GET)
                && connectionOptions(request.headers()).anyMatch("upgrade"::equalsIgnoreCase)
                && !hasBody(request);
    }

    static boolean isEventStream(HttpClientResponse response) {
        var type = response.getHeader(HttpHeaders.CONTENT_TYPE);
        return type != null && type.toLowerCase(Locale.ROOT).startsWith("text/event-stream");
    }

    /** Prepares the headers of a request. The library adds the headers in {@code proxied} to {@code outbound}. */
    static void prepare(ProxyRequest proxied, HttpClientRequest outbound, Route route) {
        var request = proxied.proxiedRequest();
        var headers = proxied.headers().remove(HttpHeaders.EXPECT);
        removeHopByHop(headers);
        for (var header : request.headers()) {
            var name = header.getKey();
            if (Character.toLowerCase(name.charAt(0)) == 'i'
                    && RESERVED.matcher(name).matches()) {
                headers.remove(name);
            }
        }
        if (!request.headers().contains(FORWARDED)) { // The application sees one hop, whichever instance was asked.
            var clients = new ArrayList<>(request.headers().getAll(FORWARDED_FOR));
            clients.add(request.remoteAddress().hostAddress());
            headers.set(FORWARDED_FOR, String.join(", ", clients));
        }
        if (request.headers().contains(HttpHeaders.TRANSFER_ENCODING)) {
            request.headers().set(HttpHeaders.TRANSFER_ENCODING, "chunked"); // The library is case-sensitive.
        }
        var host = request.getHeader(HttpHeaders.HOST);
        if (host != null) {
            outbound.putHeader("Host", host);
        }
        if (isWebSocket(request)) {
            outbound.putHeader("Connection", "Upgrade").putHeader("Upgrade", "websocket");
        }
        switch (route) {
            case Route.Local local -> headers.add(TERM, local.term().toString()).add(PROXY, local.instance());
            case Route.Remote remote -> {
                headers.add(FORWARDED, remote.nonce())
                        .add(PROXY.toString(), request.headers().getAll(PROXY));
                if (hasBody(request)) {
                    headers.add(HttpHeaders.EXPECT, HttpHeaders.CONTINUE);
                }
            }
        }
    }

    /** Percent-encodes any bytes outside ASCII, which Netty reads as ISO 8859-1 but would write as UTF-8. */
    static String requestTarget(HttpServerRequest request) {
        return NON_ASCII.matcher(request.uri()).replaceAll(match -> "%%%02X"
                .formatted(match.group().charAt(0) & 0xff));
    }

    static void removeHopByHop(MultiMap headers) {
        if (headers.contains(HttpHeaders.CONNECTION)) {
            connectionOptions(headers).forEach(headers::remove);
        }
        HOP_BY_HOP.forEach(headers::remove);
    }

    private static Stream<String> connectionOptions(MultiMap headers) {
        return Stream.of(
                        String.join(",", headers.getAll(HttpHeaders.CONNECTION)).split(",", -1))
                .map(String::strip);
    }
}
