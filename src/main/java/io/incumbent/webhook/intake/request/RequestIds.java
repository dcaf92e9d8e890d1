package io.incumbent.webhook.intake.request;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Finds the ID that a load balancer gave a request. If it sends the request twice, both copies have that ID. */
public final class RequestIds {

    private static final Log LOG = Log.of(RequestIds.class);

    /** {@code X-Request-ID} would not do, because senders reuse it to correlate requests. */
    private static final String HEADER = "Incumbent-Request-Id";

    /** Matches a variable that the load balancer has not expanded, usually because it uses another syntax. */
    private static final Pattern PLACEHOLDER = Pattern.compile("""
              \\$[(A-Za-z_]              # $request_id
            | %(?!\\p{XDigit}{2})        # %[uuid] or %REQ(x-request-id)%, but not percent-encoding
            | \\{(?![-\\p{XDigit}]++})   # {http.request.uuid} or {{uuid}}, but not a GUID in braces
            | ^<[-A-Za-z_\\x20]++>$      # <request-id>
            | ^\\(null\\)$               # an unset variable in Apache httpd
            """, Pattern.COMMENTS);

    private final AtomicBoolean reported = new AtomicBoolean();

    /** Returns the ID, or empty if the header is missing, blank or an unexpanded placeholder. */
    public Optional<String> find(Function<String, List<String>> headers) {
        for (var id : headers.apply(HEADER)) {
            if (PLACEHOLDER.matcher(id).find()) {
                reportOnce(id);
            } else if (!id.isBlank()) {
                return Optional.of(id);
            }
        }
        return Optional.empty();
    }

    private void reportOnce(String placeholder) {
        if (!reported.getAndSet(true)) {
            LOG.warn(LogMessage.of("ignoring an unexpanded placeholder in " + HEADER
                            + "; make the load balancer generate a value for each request, or remove the header")
                    .with("value", LogText.quoted(placeholder)));
        }
    }
}
