package io.incumbent.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** A generated request or response, including how it is split into chunks and writes. */
final class ScriptedMessage {

    enum Framing {
        NONE,
        LENGTH,
        CHUNKED,
        UNTIL_CLOSE;

        String header(int size) {
            return switch (this) {
                case LENGTH -> "Content-Length: " + size + "\n";
                case CHUNKED -> "Transfer-Encoding: chunked\n";
                case NONE, UNTIL_CLOSE -> "";
            };
        }
    }

    private static final int MAX_CHUNKS = 2_000;

    final String head;
    final Framing framing;
    final byte[] body;
    final int headLength;
    final int length;

    /** A position before the end, at which a script can interrupt the message. */
    final int cut;

    private final ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    private final byte[] bytes;
    private final long writeSeed;
    private final BitSet bodyPositions = new BitSet();

    /** In the start line and the headers, a line feed stands for CRLF. */
    ScriptedMessage(RandomGenerator random, String headers, Framing framing, int size) {
        this.framing = framing;
        head = headers + framing.header(size) + "\n";
        body = new byte[framing == Framing.NONE ? 0 : size];
        random.nextBytes(body);
        append(head);
        headLength = encoded.size();
        if (framing == Framing.CHUNKED) {
            appendChunks(random);
        } else {
            appendBody(0, body.length);
        }
        bytes = encoded.toByteArray();
        length = bytes.length;
        cut = Math.min(position(random), length - 1);
        writeSeed = random.nextLong();
    }

    private void appendChunks(RandomGenerator random) {
        int maxSize = Math.max(1 << random.nextInt(18), body.length / MAX_CHUNKS);
        var extension = random.nextInt(8) == 0 ? ";name=value" : "";
        int offset = 0;
        while (offset < body.length) {
            int size = Math.min(1 + random.nextInt(maxSize), body.length - offset);
            append(Integer.toHexString(size) + extension + "\n");
            appendBody(offset, size);
            append("\n");
            offset += size;
        }
        append("0\n\n");
    }

    private void appendBody(int offset, int size) {
        bodyPositions.set(encoded.size(), encoded.size() + size);
        encoded.write(body, offset, size);
    }

    private void append(String text) {
        encoded.writeBytes(text.replace("\n", "\r\n").getBytes(ISO_8859_1));
    }

    /** Picks any position, but favors those at which a decoder changes its state. */
    private int position(RandomGenerator random) {
        return switch (random.nextInt(10)) {
            case 0 -> 0;
            case 1 -> random.nextInt(headLength);
            case 2 -> headLength;
            case 3 -> headLength + random.nextInt(-4, 5);
            case 4, 5 -> length - random.nextInt(8);
            default -> random.nextInt(headLength, length + 1);
        };
    }

    int bodyBytesBefore(int position) {
        return bodyPositions.get(0, position).cardinality();
    }

    void write(Socket socket) throws IOException, InterruptedException {
        write(socket, 0, length);
    }

    /** Writes a range of the message. The pauses only vary what the peer gets in one read. */
    void write(Socket socket, int from, int to) throws IOException, InterruptedException {
        var random = new SplittableRandom(writeSeed);
        var splits = new int[random.nextBoolean() ? 0 : random.nextInt(8)];
        Arrays.setAll(splits, _ -> position(random));
        Arrays.sort(splits);
        int offset = from;
        for (int split : splits) {
            if (offset < split && split < to) {
                socket.getOutputStream().write(bytes, offset, split - offset);
                offset = split;
                Thread.sleep(random.nextInt(4));
            }
        }
        socket.getOutputStream().write(bytes, offset, to - offset);
    }

    /** Uses one write, because no proxy can tell late surplus bytes from the response to its next request. */
    void writeWithSurplus(Socket socket) throws IOException {
        var surplus = ScriptedExchange.pick(
                new SplittableRandom(writeSeed), "}", "more\r\n", "HTTP/1.1 200 Surplus\r\nContent-Length: 0\r\n\r\n");
        socket.getOutputStream().write((new String(bytes, ISO_8859_1) + surplus).getBytes(ISO_8859_1));
    }

    @Override
    public String toString() {
        return "%s (head %d, body %d, total %d, cut %d)"
                .formatted(
                        head.strip().replaceAll("(.{60}).+", "$1...").lines().toList(),
                        headLength,
                        body.length,
                        length,
                        cut);
    }
}
