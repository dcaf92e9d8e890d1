package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Builds the request headers of a delivery.
 *
 * @param group the election group of this instance
 * @param signer empty if deliveries are not signed
 * @param authorization the value of the Authorization header, if the target requires one
 */
record DeliveryHeaders(
        String group, Optional<StandardWebhooks> signer, Optional<String> authorization, InstantSource clock) {

    /**
     * Matches header values that are safe to send. HTTP servers decode characters outside printable ASCII
     * inconsistently.
     */
    private static final Pattern PRINTABLE_ASCII = Pattern.compile("[!-~]([ -~]*[!-~])?");

    /**
     * The Svix libraries read these headers in preference to the Standard Webhooks headers, so they would verify the
     * sender's signature instead of Incumbent's.
     */
    private static final List<String> SVIX_SIGNATURE_HEADERS = List.of("svix-id", "svix-timestamp", "svix-signature");

    private static final DateTimeFormatter ISO_MILLIS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** Returns the headers for a signal. Call this just before sending, because the signature includes the time. */
    Map<String, String> headers(ClaimedSignal signal) {
        var id = signal.handle().signal().toString();
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        signal.headers()
                .map(StoredHeaders::values)
                .ifPresent(stored -> stored.forEach((name, value) -> putIfPrintable(headers, name, value)));
        headers.put("Content-Type", contentType(signal));
        headers.put("User-Agent", "Incumbent");
        authorization.ifPresent(value -> headers.put("Authorization", value));
        headers.put("Idempotency-Key", id);
        headers.put("Incumbent-Attempt", String.valueOf(signal.handle().attempt()));
        if (signal.replay() > 0) {
            headers.put("Incumbent-Replay", String.valueOf(signal.replay()));
        } else {
            headers.remove("Incumbent-Replay"); // A stored header must not pass for a replay.
        }
        headers.put("Incumbent-Accepted-At", ISO_MILLIS.format(signal.receivedAt()));
        headers.put("Incumbent-Source", signal.source());
        putIfPrintable(headers, "Incumbent-Group", group);
        signal.term().ifPresent(term -> headers.put("Incumbent-Term", String.valueOf(term.number())));
        putIfPrintable(headers, "Incumbent-Key", signal.key());
        signal.trace().ifPresent(trace -> {
            headers.put(TraceContext.TRACEPARENT, trace.traceparent());
            trace.tracestate().ifPresent(state -> headers.put(TraceContext.TRACESTATE, state));
        });
        signer.ifPresent(secrets -> {
            SVIX_SIGNATURE_HEADERS.forEach(headers::remove);
            var now = clock.instant();
            headers.put(StandardWebhooks.ID_HEADER, id);
            headers.put(StandardWebhooks.TIMESTAMP_HEADER, String.valueOf(now.getEpochSecond()));
            headers.put(
                    StandardWebhooks.SIGNATURE_HEADER,
                    secrets.sign(id, now, signal.body().bytes()));
        });
        return headers;
    }

    /** Returns the content type. Unconfigured sources accept only JSON, so their declared content type is ignored. */
    private static String contentType(ClaimedSignal signal) {
        boolean sourceConfigured = signal.headers().isPresent(); // Only configured sources store headers.
        if (!sourceConfigured) {
            return "application/json";
        }
        return signal.contentType()
                .filter(DeliveryHeaders::isPrintableAscii)
                .orElse(signal.json() ? "application/json" : "application/octet-stream");
    }

    private static void putIfPrintable(Map<String, String> headers, String name, String value) {
        if (isPrintableAscii(value)) {
            headers.put(name, value);
        }
    }

    private static boolean isPrintableAscii(String value) {
        return PRINTABLE_ASCII.matcher(value).matches();
    }
}
