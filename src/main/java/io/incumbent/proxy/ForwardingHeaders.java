package io.incumbent.proxy;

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
    private static final Pattern ADDRESS_HEADER = Pattern.compile(
            "(?i)(x.(original.)?)?forwarded(.for)?" + "|(x.(cluster.)?|true.|cf.|fastly.)?(real|client|connecting).ip");

    private static final Pattern FORWARDING_HEADER = Pattern.compile(ADDRESS_HEADER + "|x.forwarded.+|via");

    /** An entry of a list, or a parameter of {@code Forwarded}. */
    private static final Pattern ENTRY = Pattern.compile("[^,;\\s]+");

    /** Matches the text around the host in an entry such as {@code for="[::1]:80"}. */
    private static final Pattern AROUND_HOST = Pattern.compile("^for=|[\"\\\\\\[]|].*");

    private static final Pattern LOOPBACK_NAME = Pattern.compile("(localhost\\.?|127\\.[\\d.]*)(:\\w*)?");

    private ForwardingHeaders() {}

    /**
     * Returns whether a proxy has passed the request on for a client that may be remote.
     *
     * @param fromStandby whether the sender is Incumbent's proxy, which also adds {@link #FORWARDED_FOR} to a local
     *     request, but leaves no loopback address in that of a remote one
     */
    static boolean indicateRemoteClient(HttpHeaders headers, boolean fromStandby) {
        var forwarding = FORWARDING_HEADER.matcher("");
        for (var entries = headers.iteratorCharSequence(); entries.hasNext(); ) {
            var header = entries.next();
            boolean namesLocalClient = fromStandby
                    && FORWARDED_FOR.contentEqualsIgnoreCase(header.getKey())
                    && ENTRY.matcher(header.getValue()).results().allMatch(entry -> isLoopback(entry.group()));
            if (!namesLocalClient && forwarding.reset(header.getKey()).matches()) {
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
        // Unlike the JDK's parser, Netty's throws no exception, which would be slow for thousands of invalid entries.
        var address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null ? LOOPBACK_NAME.matcher(host).matches() : address.isLoopbackAddress();
    }
}
