package io.incumbent.process.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.auth.Hmac;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.process.InstanceProcess;
import io.incumbent.webhook.intake.row.SignalKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Sends events without an idempotency key, and remembers what each request experienced. */
final class KeylessSender {

    static final String SECRET = "secret-of-this-test";

    /** The kinds of sender, each with a source of its own. */
    enum Scheme {
        PAYSTACK("paystack", true),
        API_CLIENT("default", true),
        /** A custom source, whose sender retries although Incumbent does not know it. */
        RETRYING("retrying", true),
        CUSTOM("custom", false);

        final String source;
        final boolean retries;

        Scheme(String source, boolean retries) {
            this.source = source;
            this.retries = retries;
        }
    }

    /** What equal requests have in common. */
    record Content(String source, String body, String query) {}

    /**
     * One request.
     *
     * @param status the status code, or 0 if the connection ended without one
     */
    record Attempt(Content content, String requestId, InstanceProcess instance, int status, long sentNanos) {

        /** Returns the key that Incumbent generates for this request. */
        String key() {
            var digest = Sha256.newDigest();
            var bodyDigest = Sha256.of(content.body().getBytes(UTF_8));
            digest.update(bodyDigest);
            var withQuery = digest.digest(content.query().getBytes(UTF_8));
            return SignalKey.ofRequestId(requestId, content.query().isEmpty() ? bodyDigest : withQuery)
                    .text();
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Supplier<List<InstanceProcess>> instances;
    private final RandomGenerator random;

    KeylessSender(Supplier<List<InstanceProcess>> instances, RandomGenerator random) {
        this.instances = instances;
        this.random = random;
    }

    /** Sends one event with one of two bodies, and returns its requests. */
    List<Attempt> sendEvent(Scheme scheme) {
        var content = new Content(scheme.source, "{\"state\":\"" + (random.nextBoolean() ? "on" : "off") + "\"}", "");
        boolean changesQuery = scheme == Scheme.RETRYING && random.nextInt(10) == 0;
        var attempts = new ArrayList<Attempt>();
        while (true) {
            attempts.add(send(content));
            if (attempts.getLast().status() == 200 || !scheme.retries) {
                return attempts;
            }
            LockSupport.parkNanos(Duration.ofMillis(random.nextInt(100, 400)).toNanos()); // The sender's backoff.
            if (changesQuery) {
                content = new Content(content.source(), content.body(), "retry=true");
            }
        }
    }

    /** One request in eight is abandoned, either immediately or if it is slow. */
    private Attempt send(Content content) {
        var running = instances.get();
        var instance = running.get(random.nextInt(running.size()));
        int choice = random.nextInt(16);
        var requestId = UUID.randomUUID().toString();
        long sentNanos = System.nanoTime();
        int status = 0;
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), instance.httpPort())) {
            socket.getOutputStream().write(request(content, requestId).getBytes(UTF_8));
            if (choice > 0) {
                socket.setSoTimeout(choice == 1 ? 500 : (int) TIMEOUT.toMillis());
                var line = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
                status = line == null ? 0 : Integer.parseInt(line.split(" ", 3)[1]);
            }
        } catch (IOException _) {
            // The instance was killed, or this sender has lost patience.
        }
        assertThat(status).isIn(0, 200, 503);
        return new Attempt(content, requestId, instance, status, sentNanos);
    }

    private static String request(Content content, String requestId) {
        var signature = Hmac.of("SHA512", SECRET.getBytes(UTF_8))
                .compute(List.of(content.body().getBytes(UTF_8)));
        return String.join(
                "\r\n",
                "POST /signals/" + content.source() + (content.query().isEmpty() ? "" : "?" + content.query())
                        + " HTTP/1.1",
                "Host: localhost",
                "Authorization: Bearer " + SECRET,
                "x-paystack-signature: " + HexFormat.of().formatHex(signature),
                "Incumbent-Request-Id: " + requestId,
                "Content-Length: " + content.body().length(),
                "",
                content.body());
    }
}
