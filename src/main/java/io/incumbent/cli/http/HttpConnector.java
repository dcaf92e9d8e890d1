package io.incumbent.cli.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.tls.UnderscoreHostVerifier;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends each request on a new connection, so that a Kubernetes Service routes it independently. It does not use proxies
 * or follow redirects. It is based on {@link HttpURLConnection}, because {@code java.net.http} rejects host names with
 * underscores, and starts more slowly in a process that sends only one request.
 *
 * @param timeout the maximum time from the start of a request to the last byte of the response
 * @param tls determines which certificates are trusted, or empty to use the JVM's default trust store
 */
public record HttpConnector(Duration timeout, Optional<SSLSocketFactory> tls) {

    /** A safety limit that is far larger than any expected response, including a Kubernetes endpoint list. */
    private static final int MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

    public HttpConnector {
        // By default, HttpURLConnection silently retries a failed POST. The JDK reads this property in a static
        // initializer, which a native image runs at build time, so native-image.properties sets it too.
        System.setProperty("sun.net.http.retryPost", "false");
    }

    /** Reports that no connection was established, so the server cannot have received the request. */
    public static final class NotSentException extends IOException {
        NotSentException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    public HttpResult get(URI uri) throws IOException {
        return send("GET", uri, Map.of(), "");
    }

    /**
     * Sends a request and waits for the complete response.
     *
     * @param body the request body, or an empty string for none
     * @throws IOException if there is no response in time. The message includes the request and the cause.
     */
    public HttpResult send(String method, URI uri, Map<String, String> headers, String body) throws IOException {
        var connected = new AtomicBoolean();
        // The connection's timeouts apply to each read, so the overall timeout needs a separate thread.
        var exchange = new FutureTask<>(() -> exchange(method, uri, headers, body, connected));
        Thread.startVirtualThread(exchange);
        try {
            return exchange.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | InterruptedException e) {
            throw new IOException(method + " " + uri + ": no response within " + DurationText.of(timeout), e);
        } catch (ExecutionException e) {
            // Include the exception type, because the message of an UnknownHostException is only the hostname.
            var cause = Optional.ofNullable(e.getCause()).orElse(e);
            var reason = LogText.excerpt(cause.getClass().getSimpleName() + ": " + cause.getMessage());
            var message = method + " " + uri + ": no response (" + reason + ")";
            throw connected.get() ? new IOException(message, e) : new NotSentException(message, e);
        }
    }

    /** Returns whether {@link #send} failed because the overall timeout or a socket timeout expired. */
    public static boolean isTimeout(IOException failure) {
        var cause = failure.getCause();
        return cause instanceof TimeoutException
                || (cause != null && cause.getCause() instanceof SocketTimeoutException);
    }

    private HttpResult exchange(
            String method, URI uri, Map<String, String> headers, String body, AtomicBoolean connected)
            throws IOException {
        var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        try {
            if (connection instanceof HttpsURLConnection https) {
                tls.ifPresent(https::setSSLSocketFactory);
                if (UnderscoreHostVerifier.appliesTo(https.getURL().getHost())) {
                    https.setHostnameVerifier(new UnderscoreHostVerifier());
                }
            }
            int timeoutMillis = Math.toIntExact(timeout.toMillis());
            connection.setConnectTimeout(timeoutMillis);
            connection.setReadTimeout(timeoutMillis);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Connection", "close");
            connection.setRequestProperty("Accept", "application/json");
            headers.forEach(connection::setRequestProperty);
            connection.setDoOutput(!body.isEmpty());
            connection.connect();
            connected.set(true);
            if (!body.isEmpty()) {
                try (var out = connection.getOutputStream()) {
                    out.write(body.getBytes(UTF_8));
                }
            }
            return readResponse(connection);
        } finally {
            connection.disconnect();
        }
    }

    private static HttpResult readResponse(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status < 0) {
            throw new IOException("the response is not valid HTTP");
        }
        try (var in = status >= HttpURLConnection.HTTP_BAD_REQUEST
                ? connection.getErrorStream()
                : connection.getInputStream()) {
            return new HttpResult(status, in == null ? "" : new String(in.readNBytes(MAX_RESPONSE_BYTES), UTF_8));
        }
    }
}
