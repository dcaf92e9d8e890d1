package io.incumbent.proxy;

import io.incumbent.platform.network.ProxyHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The headers in which proxies report a request's origin. Their names match with any separator, because CGI, WSGI and
 * PHP treat all punctuation alike.
 */
final class ForwardingHeaders {

    static final AsciiString FORWARDED_FOR = AsciiString.cached("X-Forwarded-For");

    /** The headers from which common frameworks take the client's address. */
    private static final Pattern ADDRESS_HEADER = Pattern.compile("(?i)(x.(original.)?)?forwarded(.for)?"
            + "|(.+[\\W_])?(real|client|connecting).ip|x.envoy.external.address");

    /** An entry of a list, or a parameter of {@code Forwarded}. */
    private static final Pattern ENTRY = Pattern.compile("[^,;\\s]+");

    /** Matches the text around the host in an entry such as {@code for="[::1%lo]:80"}. */
    private static final Pattern AROUND_HOST = Pattern.compile("^for=|[\"\\\\\\[]|[]%].*");

    /**
     * Matches what only lenient parsers read as an address, such as {@code 0x7f000001} or {@code 0177.1}. No proxy
     * writes an address in hexadecimal, in octal or as one number, so all of those count as loopback.
     */
    private static final Pattern LENIENT_LOOPBACK = Pattern.compile(
            "(localhost\\.?|127\\.[\\dxa-f.]*" + "|0[\\dx][\\dxa-f.]*|\\d{8,}|::ffff:(127\\.|0)[\\dxa-f.]*)(:\\w*)?");

    private ForwardingHeaders() {}

    /**
     * Returns whether a proxy has passed the request on for a client that may be remote.
     *
     * @param fromStandby whether the sender is Incumbent's proxy, which also adds {@link #FORWARDED_FOR} to a local
     *     request, but removes loopback addresses from that header if the request is remote
     */
    static boolean indicateRemoteClient(HttpHeaders headers, boolean fromStandby) {
        for (var entries = headers.iteratorCharSequence(); entries.hasNext(); ) {
            var header = entries.next();
            boolean namesLocalClient = fromStandby
                    && FORWARDED_FOR.contentEqualsIgnoreCase(header.getKey())
                    && ENTRY.matcher(header.getValue()).results().allMatch(entry -> isLoopback(entry.group()));
            boolean isOwnHeader = AsciiString.contentEqualsIgnoreCase(Headers.FORWARDED, header.getKey());
            if (!namesLocalClient && !isOwnHeader && ProxyHeaders.indicatesForwarding(header.getKey())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Replaces each loopback address of a client with the peer's address, which is what localhost means in a header
     * that the peer has sent. The number of entries stays the same, because applications count hops.
     *
     * @return the number of bytes by which the headers have grown
     */
    static int replaceLoopback(HttpHeaders headers, Peer peer) {
        int growth = 0;
        var addressHeader = ADDRESS_HEADER.matcher("");
        for (var entries = headers.iteratorCharSequence(); entries.hasNext(); ) {
            var header = entries.next();
            if (addressHeader.reset(header.getKey()).matches()) {
                var value = ENTRY.matcher(header.getValue())
                        .replaceAll(entry -> Matcher.quoteReplacement(withoutLoopback(entry.group(), peer)));
                growth += value.length() - header.getValue().length();
                header.setValue(value);
            }
        }
        return growth;
    }

    private static String withoutLoopback(String entry, Peer peer) {
        if (!isLoopback(entry)) {
            return entry;
        }
        var name = peer.nonLoopbackName();
        if (!entry.contains("=")) {
            return name;
        }
        return name.contains(":") ? "for=\"[" + name + "]\"" : "for=" + name;
    }

    private static boolean isLoopback(String entry) {
        var host = AROUND_HOST.matcher(entry.toLowerCase(Locale.ROOT)).replaceAll("");
        if (LENIENT_LOOPBACK.matcher(host).matches()) {
            return true;
        }
        // Unlike the JDK's parser, Netty's throws no exception, which would be slow for thousands of invalid entries.
        var address = NetUtil.createInetAddressFromIpAddressString(host);
        return address != null && address.isLoopbackAddress();
    }
}
