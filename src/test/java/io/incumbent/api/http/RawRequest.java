package io.incumbent.api.http;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Sends a request verbatim, including malformed input that an HTTP client would correct, and reads the response. */
public final class RawRequest {

    private static final int READ_TIMEOUT_MILLIS = 3_000;

    /** The first response of a cold server can take several seconds on a busy machine. */
    private static final int RESPONSE_TIMEOUT_MILLIS = 60_000;

    private RawRequest() {}

    /** Returns the raw response, followed by {@code <open>} if the server did not close the connection. */
    public static String send(URI server, String request) throws IOException {
        try (var socket = new Socket(server.getHost(), server.getPort())) {
            socket.setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            var response = new StringBuilder();
            try {
                for (int c = socket.getInputStream().read();
                        c >= 0;
                        c = socket.getInputStream().read()) {
                    response.append((char) c);
                    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
                }
            } catch (SocketTimeoutException e) {
                response.append("<open>");
            }
            return response.toString();
        }
    }
}
