package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/** A message as one side receives it. It is read without the proxy's codec, whose faults would cancel out. */
final class ReceivedMessage {

    private static final Set<String> SET_BY_PROXY =
            Set.of("connection", "transfer-encoding", "x-forwarded-for", "incumbent-term", "incumbent-proxy");

    private final InputStream input;
    private final Map<String, List<String>> headers = new TreeMap<>();
    private String startLine = "";
    private int bodyBytes;
    private boolean complete;
    private boolean endsAtClose;

    /** Reads the start line and the headers. */
    ReceivedMessage(InputStream input) throws IOException {
        this.input = input;
        try {
            var first = readLine();
            for (var line = readLine(); !line.isEmpty(); line = readLine()) {
                var field = line.split(":", 2);
                headers.computeIfAbsent(field[0].toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
                        .add(field[1].strip());
            }
            startLine = first;
        } catch (EOFException | SocketException _) {
            headers.clear();
        }
    }

    /** Reads the body until it ends or the connection does, and fails at the first byte that was not sent. */
    void readBody(ScriptedMessage sent, IntConsumer progress) throws IOException {
        boolean isResponse = startLine.startsWith("HTTP/");
        try {
            if (headers.containsKey("upgrade") || (isResponse && sent.framing == ScriptedMessage.Framing.NONE)) {
                read(sent.body.length, sent, progress);
            } else if (isChunked()) {
                int size;
                do {
                    size = Integer.parseInt(readLine().split(";", 2)[0], 16);
                    read(size, sent, progress);
                    assertThat(readLine()).as("the end of a chunk").isEmpty();
                } while (size > 0);
            } else if (headers.containsKey("content-length")) {
                read(Integer.parseInt(header("content-length")), sent, progress);
            } else if (isResponse) {
                endsAtClose = true;
                read(Integer.MAX_VALUE, sent, progress);
            }
            complete = true;
        } catch (EOFException _) {
            complete = endsAtClose;
        } catch (SocketException _) {
            complete = false;
        }
        if (complete) {
            assertThat(bodyBytes).as("the size of a body that looks complete").isEqualTo(sent.body.length);
        }
    }

    private void read(int size, ScriptedMessage sent, IntConsumer progress) throws IOException {
        var buffer = new byte[Math.min(size, 65_536)];
        int remaining = size;
        while (remaining > 0) {
            int count = input.read(buffer, 0, Math.min(remaining, buffer.length));
            if (count < 0) {
                throw new EOFException();
            }
            if (!Arrays.equals(buffer, 0, count, sent.body, bodyBytes, Math.min(bodyBytes + count, sent.body.length))) {
                throw new AssertionError("the body differs from what was sent: " + this);
            }
            bodyBytes += count;
            remaining -= count;
            progress.accept(count);
        }
    }

    private String readLine() throws IOException {
        var line = new StringBuilder();
        for (int next = input.read(); next != '\n'; next = input.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        if (!line.toString().endsWith("\r")) {
            throw new AssertionError("a line does not end with CRLF: " + line);
        }
        return line.substring(0, line.length() - 1);
    }

    private String header(String name) {
        return String.join(",", headers.getOrDefault(name, List.of())).toLowerCase(Locale.ROOT);
    }

    boolean hasHead() {
        return !startLine.isEmpty();
    }

    boolean hasStatus(int status) {
        return startLine.matches("HTTP/1\\.[01] " + status + " .*");
    }

    String path() {
        return startLine.split("[ ?]", -1)[1];
    }

    boolean isChunked() {
        return header("transfer-encoding").equals("chunked");
    }

    boolean isComplete() {
        return complete;
    }

    boolean allowsReuse() {
        return complete && !endsAtClose && isPersistent(startLine + header("connection"));
    }

    /** Returns whether the version and the connection options in the given text keep the connection open. */
    static boolean isPersistent(String head) {
        var text = head.toLowerCase(Locale.ROOT);
        return !text.contains("close") && (text.contains("http/1.1") || text.contains("keep-alive"));
    }

    /** Describes the parts of the head that a proxy must preserve. */
    String endToEndHead() {
        var endToEnd = new TreeMap<>(headers);
        endToEnd.keySet().removeAll(SET_BY_PROXY);
        return startLine.replaceFirst("HTTP/1\\.[01]", "HTTP") + " " + endToEnd;
    }

    @Override
    public String toString() {
        return "%s, %d bytes, %s".formatted(complete ? "complete" : "truncated", bodyBytes, endToEndHead());
    }
}
