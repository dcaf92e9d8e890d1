package io.incumbent.proxy;

import static io.incumbent.proxy.ForwardingHeaders.FORWARDED_FOR;

import io.incumbent.platform.config.InstanceIdentity;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates the <em>head</em> (request line and headers) of a request, and rewrites it for the next hop. A request that
 * another instance's proxy has <em>forwarded</em> may be <em>returned</em> to it with {@link Rejection#RETURNED}.
 */
final class ProxiedRequest {

    /** A flag in {@link Headers#FORWARDED}: the client, and not just the sending proxy, expects HTTP 100. */
    private static final String EXPECT_FLAG = "expect;";

    /** A flag in {@link Headers#FORWARDED}: the wait queue of the sending proxy is at least half full. */
    private static final String HALF_FULL_FLAG = "half-full;";

    /**
     * Matches Incumbent's headers with any separator, because CGI, WSGI and PHP treat all punctuation alike. They are
     * removed for local clients too, because a tunnel or a service mesh makes every client look local.
     */
    private static final Pattern RESERVED = Pattern.compile("(?i)incumbent[\\W_].*");

    private static final Pattern NON_ASCII = Pattern.compile("\\P{ASCII}");
    private static final Pattern HOST = Pattern.compile("[^\\s/\\\\?#@]*");

    /** A body of this size fits into the initial TCP window, so the kernel sends it without waiting. */
    private static final int SMALL_BODY_BYTES = 8192;

    private final HttpRequest head;
    private final @Nullable Rejection defect;
    private final @Nullable String forwarded; // The Incumbent-Forwarded header, or null if a client sent the request.
    private final boolean remote;
    private final boolean http10;
    private final boolean keepAlive;
    private final boolean expectsContinue;
    private final boolean webSocket;
    private final long maxBodyBytes; // The content length, or Long.MAX_VALUE for a chunked body.
    private List<String> proxies; // The instances that have already passed the request to their application.
    private long memoryBytes; // The memory that the head occupies.

    ProxiedRequest(HttpRequest head, long memoryBytes, Peer peer) {
        var headers = head.headers();
        this.head = head;
        this.memoryBytes = memoryBytes;
        this.defect = defectOf(head);
        this.forwarded = headers.get(Headers.FORWARDED);
        this.proxies = headers.getAll(Headers.PROXY);
        this.remote = !peer.address().isLoopbackAddress()
                || ForwardingHeaders.indicateRemoteClient(headers, /* fromStandby= */ forwarded != null);
        this.http10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
        this.keepAlive = defect == null && HttpUtil.isKeepAlive(head);
        boolean chunked = headers.contains(HttpHeaderNames.TRANSFER_ENCODING);
        var length = defect == null ? headers.get(HttpHeaderNames.CONTENT_LENGTH, "0") : "0";
        this.maxBodyBytes = chunked ? Long.MAX_VALUE : Long.parseLong(length);
        this.expectsContinue = maxBodyBytes > 0
                && (forwarded == null ? HttpUtil.is100ContinueExpected(head) : forwarded.contains(EXPECT_FLAG));
        this.webSocket = headers.contains(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && head.method().equals(HttpMethod.GET)
                && maxBodyBytes == 0;
        if (defect == null) {
            rewrite(peer, chunked);
        }
    }

    /** Returns why the request is invalid, or null if it is valid. Releases a head that could not be decoded. */
    private static @Nullable Rejection defectOf(HttpRequest head) {
        if (head.decoderResult().isFailure()) {
            ReferenceCountUtil.release(head);
            return switch (head.decoderResult().cause()) {
                case TooLongHttpLineException _ -> Rejection.URI_TOO_LONG;
                case TooLongHttpHeaderException _ -> Rejection.HEADERS_TOO_LARGE;
                default -> Rejection.MALFORMED;
            };
        }
        boolean http10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
        if (head.method().equals(HttpMethod.CONNECT)
                || !Headers.hasSupportedCoding(head.headers())
                || (!http10 && !head.protocolVersion().equals(HttpVersion.HTTP_1_1))) {
            return Rejection.UNSUPPORTED;
        }
        var hosts = head.headers().getAll(HttpHeaderNames.HOST);
        boolean valid = hosts.isEmpty()
                ? http10
                : hosts.size() == 1 && HOST.matcher(hosts.getFirst()).matches();
        return valid ? null : Rejection.INVALID_HOST;
    }

    private void rewrite(Peer peer, boolean chunked) {
        var headers = head.headers();
        var clients = new ArrayList<>(headers.getAll(FORWARDED_FOR));
        Headers.removeHopByHop(headers);
        removeReservedHeaders(headers);
        // Only the first proxy adds an address, so the application sees one hop even if the request was forwarded.
        if (forwarded == null || clients.isEmpty()) {
            clients.add(peer.address().getHostAddress());
        }
        headers.set(FORWARDED_FOR, String.join(", ", clients));
        if (remote) {
            memoryBytes += ForwardingHeaders.replaceLoopback(headers, peer);
        }
        if (chunked) {
            headers.set("Transfer-Encoding", "chunked"); // Some servers are case-sensitive.
        }
        if (webSocket) {
            headers.set("Connection", "Upgrade").set("Upgrade", "websocket");
        }
        // Percent-encode bytes outside ASCII, because Netty reads them as ISO 8859-1 but would write them as UTF-8.
        var uri = NON_ASCII
                .matcher(head.uri())
                .replaceAll(match -> "%%%02X".formatted(match.group().charAt(0) & 0xff));
        memoryBytes += uri.length() - head.uri().length();
        head.setProtocolVersion(HttpVersion.HTTP_1_1).setUri(uri);
    }

    private static void removeReservedHeaders(HttpHeaders headers) {
        var reserved = new ArrayList<CharSequence>();
        headers.iteratorCharSequence().forEachRemaining(header -> {
            var name = header.getKey();
            boolean mayMatch = Character.toLowerCase(name.charAt(0)) == 'i'; // Skips the pattern for most names.
            if (mayMatch && RESERVED.matcher(name).matches()) {
                reserved.add(name);
            }
        });
        reserved.forEach(headers::remove);
    }

    /** Returns why this instance must not pass the request on, or null if it may. */
    @Nullable
    Rejection rejectionBy(InstanceIdentity identity) {
        if (defect != null) {
            return defect;
        } else if (forwarded != null && !forwarded.endsWith(identity.nonce())) {
            return Rejection.RETURNED; // The sending proxy meant to reach another process.
        }
        return proxies.contains(identity.instance()) ? Rejection.LOOP : null;
    }

    HttpRequest headFor(Route route, boolean queueHalfFull) {
        var headers = head.headers().remove(HttpHeaderNames.EXPECT).remove(Headers.FORWARDED);
        if (!headers.contains(HttpHeaderNames.HOST)) {
            headers.set("Host", route.address().toString());
        }
        // The receiving instance may return a forwarded request, so the body is held back until it sends HTTP 100.
        if (expectsContinue || (hasBody() && route instanceof Route.Remote)) {
            headers.set("Expect", HttpHeaderValues.CONTINUE);
        }
        switch (route) {
            case Route.Local local ->
                headers.set(Headers.TERM, local.term().toString()).set(Headers.PROXY, local.instance());
            case Route.Remote remote -> {
                var flags = (expectsContinue ? EXPECT_FLAG : "") + (queueHalfFull ? HALF_FULL_FLAG : "");
                headers.set(Headers.FORWARDED, flags + remote.nonce()).set(Headers.PROXY, proxies);
            }
        }
        return head;
    }

    /** Frees the head once it cannot be sent again, except for the method and {@link #forwarded}. */
    void discardHead() {
        head.setUri("/").headers().clear();
        proxies = List.of();
        // The method counts twice, because it is held both as bytes and as text.
        memoryBytes = 2L * head.method().name().length() + (forwarded == null ? 0 : forwarded.length());
    }

    long memoryBytes() {
        return memoryBytes;
    }

    boolean hasMethod(HttpMethod method) {
        return head.method().equals(method);
    }

    boolean hasBody() {
        return maxBodyBytes > 0;
    }

    /** Returns whether the request changes nothing, and the client can send it again without a body to replay. */
    boolean isSafeToRepeat() {
        return (hasMethod(HttpMethod.GET) || hasMethod(HttpMethod.HEAD)) && !hasBody();
    }

    boolean mayBeLarge() {
        return maxBodyBytes > SMALL_BODY_BYTES;
    }

    boolean isForwarded() {
        return forwarded != null;
    }

    /** Returns whether the client may be on another host, so that it must not look like localhost to the next hop. */
    boolean isRemote() {
        return remote;
    }

    boolean isFromHalfFullQueue() {
        return forwarded != null && forwarded.contains(HALF_FULL_FLAG);
    }

    boolean isHttp10() {
        return http10;
    }

    boolean isKeepAlive() {
        return keepAlive;
    }

    boolean isWebSocket() {
        return webSocket;
    }

    boolean expectsContinue() {
        return expectsContinue;
    }
}
