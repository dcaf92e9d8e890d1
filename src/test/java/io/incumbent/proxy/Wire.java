package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** One end of a TCP connection. In the text that it sends and returns, a line feed stands for CRLF. */
record Wire(Socket socket) {

    static final int TIMEOUT_MILLIS = 60_000;

    Wire send(String text) throws IOException {
        socket.getOutputStream().write(text.replace("\n", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    /** Reads up to and including the given text. */
    String readUntil(String end) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        var text = new StringBuilder();
        while (!text.toString().endsWith(end)) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the next byte after '%s'", text).isNotNegative();
            if (next != '\r') {
                text.append((char) next);
            }
        }
        return text.toString();
    }

    String readHead() throws IOException {
        return readUntil("\n\n");
    }

    /** Reads until the other end closes the connection. */
    String readAll() throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1).replace("\r", "");
    }
}
