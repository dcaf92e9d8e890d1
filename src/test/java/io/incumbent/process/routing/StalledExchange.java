package io.incumbent.process.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a client and the application send to each other while neither of them reads.
 *
 * @param name the path of the request, from which the application selects the response
 */
record StalledExchange(String name, Output request, Output response) {

    /** A sender writes the head once, and then repeats the unit, if there is one, until it blocks. */
    record Output(String head, String unit) {}

    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String CHUNKED = "Transfer-Encoding: chunked\r\n\r\n";
    private static final String UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n";
    private static final String NEXT_REQUEST = "GET /short HTTP/1.1\r\nHost: x\r\n\r\n";

    static final StalledExchange SHORT =
            of("short", "GET", "\r\n", "", OK + "Content-Length: 1000\r\n\r\n" + "x".repeat(1000), "");

    static final StalledExchange ROWS = download("40-byte-chunks", "", "x".repeat(40));

    /** Valid transfers, which the proxy must keep open. */
    static final List<StalledExchange> ORDINARY = List.of(
            ROWS,
            download("1-byte-chunks", "", "x"),
            download("large-chunks", "", "x".repeat(65_536)),
            download("events", "Content-Type: text/event-stream\r\n", "data:1\n\n"),
            of(
                    "websocket",
                    "GET",
                    UPGRADE,
                    "\202\201maskx",
                    "HTTP/1.1 101 Switching Protocols\r\n" + UPGRADE,
                    "\202\1x"),
            of("upload", "POST", CHUNKED, chunk("x"), "", ""),
            of("upload-and-download", "POST", CHUNKED, chunk("x".repeat(40)), OK + CHUNKED, chunk("x".repeat(40))));

    /** Traffic that the proxy may reject or evict. */
    static final List<StalledExchange> ABUSIVE = abusive();

    static final List<StalledExchange> ALL =
            Stream.concat(ORDINARY.stream(), ABUSIVE.stream()).toList();

    private static List<StalledExchange> abusive() {
        var exchanges = new ArrayList<StalledExchange>();
        exchanges.add(of("pipeline-without-responses", "GET", "\r\n", NEXT_REQUEST, "", ""));
        exchanges.add(of("pipeline-with-responses", "GET", "\r\n", NEXT_REQUEST, SHORT.response.head, ""));
        // These are just below the limit of 32 KiB, also with the headers that the proxy adds.
        exchanges.addAll(withHeaders("large", ("a: " + "b".repeat(7900) + "\r\n").repeat(4)));
        exchanges.addAll(withHeaders("tiny", "a:b\r\n".repeat(5300)));
        return List.copyOf(exchanges);
    }

    private static List<StalledExchange> withHeaders(String size, String headers) {
        return List.of(
                of(size + "-request-headers", "GET", headers + "\r\n", "", "", ""),
                of(size + "-request-headers-unfinished", "GET", headers, "", "", ""),
                of(size + "-request-trailers-unfinished", "POST", CHUNKED + "0\r\n" + headers, "", "", ""),
                download(size + "-response-headers", headers, "x".repeat(40)),
                of(size + "-response-headers-unfinished", "GET", "\r\n", "", OK + headers, ""),
                of(size + "-response-trailers-unfinished", "GET", "\r\n", "", OK + CHUNKED + "0\r\n" + headers, ""));
    }

    private static StalledExchange download(String name, String headers, String data) {
        return of(name, "GET", "\r\n", "", OK + headers + CHUNKED, chunk(data));
    }

    private static StalledExchange of(
            String name, String method, String headers, String requestUnit, String response, String responseUnit) {
        var request = new Output(method + " /" + name + " HTTP/1.1\r\nHost: x\r\n" + headers, requestUnit);
        return new StalledExchange(name, request, new Output(response, responseUnit));
    }

    private static String chunk(String data) {
        return Integer.toHexString(data.length()) + "\r\n" + data + "\r\n";
    }

    static StalledExchange forRequestLine(String line) {
        return ALL.stream()
                .filter(it -> line.contains(" /" + it.name + " "))
                .findFirst()
                .orElse(SHORT);
    }

    boolean isOrdinary() {
        return ORDINARY.contains(this);
    }

    boolean isUpgrade() {
        return request.head.endsWith(UPGRADE);
    }

    @Override
    public String toString() {
        return name;
    }
}
