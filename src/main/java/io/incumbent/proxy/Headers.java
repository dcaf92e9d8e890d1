package io.incumbent.proxy;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The proxy's own headers, and the rules that apply to the headers of both requests and responses. */
final class Headers {

    static final AsciiString TERM = AsciiString.cached("Incumbent-Term");

    /** Names the instance that passed a request to its application, which lets it detect a request that loops back. */
    static final AsciiString PROXY = AsciiString.cached("Incumbent-Proxy");

    /**
     * Marks a request from another proxy. Its value is {@link Route.Remote#nonce}, optionally preceded by flags such as
     * {@code expect;}. A proxy ignores flags that it does not know.
     */
    static final AsciiString FORWARDED = AsciiString.cached("Incumbent-Forwarded");

    /** Marks an HTTP 100 response that comes from the leader's proxy, and is not meant for the client. */
    static final AsciiString ACCEPTED = AsciiString.cached("Incumbent-Accepted");

    /** Tells a {@link Rejection#RETURNED} response apart from an application's own HTTP 421. */
    static final AsciiString RETURNED = AsciiString.cached("Incumbent-Returned");

    private static final List<AsciiString> HOP_BY_HOP = Stream.of(
                    "Connection", "Keep-Alive", "Proxy-Connection", "TE", "Trailer", "Upgrade")
            .map(AsciiString::cached)
            .toList();

    /** Kept even if {@code Connection} lists them, because the framing or validity of a message depends on them. */
    private static final Set<String> ESSENTIAL = Set.of("content-length", "transfer-encoding", "host");

    private Headers() {}

    static boolean hasSupportedCoding(HttpHeaders headers) {
        var codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        return codings.isEmpty() || (codings.size() == 1 && "chunked".equalsIgnoreCase(codings.getFirst()));
    }

    /** Returns whether the headers say where the body ends. Otherwise, a response ends with its connection. */
    static boolean hasFraming(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.CONTENT_LENGTH) || headers.contains(HttpHeaderNames.TRANSFER_ENCODING);
    }

    static void removeHopByHop(HttpHeaders headers) {
        for (var options : headers.getAll(HttpHeaderNames.CONNECTION)) {
            for (var option : options.split(",", -1)) {
                var name = option.strip().toLowerCase(Locale.ROOT);
                if (!ESSENTIAL.contains(name)) {
                    headers.remove(name);
                }
            }
        }
        HOP_BY_HOP.forEach(headers::remove);
    }
}
