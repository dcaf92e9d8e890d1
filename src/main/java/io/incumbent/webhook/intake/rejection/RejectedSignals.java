package io.incumbent.webhook.intake.rejection;

import io.incumbent.platform.logging.Coded;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.RateLimitedLog;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.IntakeResult.MatchedBy;
import io.incumbent.webhook.intake.signature.AuthenticationFailure;
import io.incumbent.webhook.intake.source.Source;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jboss.logging.Logger.Level;

/**
 * Counts and logs webhooks that were not stored and that their senders are unlikely to retry, because the response
 * reported a client error or a duplicate, or because the sender is not known to retry at all. At most one line per
 * minute is logged for each reason. This class also reports the webhooks that the outage buffer drops.
 */
@Singleton
public class RejectedSignals {

    /** The reason why a webhook was not stored. The lowercase name is used as a metric label value. */
    public enum Reason implements Coded {
        MALFORMED,
        UNAUTHENTICATED,
        CLOSED, // The operator has not configured how senders are authenticated.
        TOO_SLOW,
        TOO_LARGE,
        ENCODED, // The body has an unsupported content encoding.
        CONFLICT,
        EQUAL_BODY, // The request has no idempotency key, and was treated as a duplicate because of its body.
        REJECTED, // This instance is not the leader.
        OVERLOADED, // This and the next reason apply only to a sender that is not known to retry.
        UNAVAILABLE,
        BUFFER_FULL,
        BUFFER_EXPIRED,
        BUFFER_SHUTDOWN;

        /** Returns whether this reason means that an authenticated sender's event is not stored anywhere. */
        private boolean isLoss() {
            return switch (this) {
                case UNAUTHENTICATED, CLOSED, EQUAL_BODY, REJECTED -> false;
                case MALFORMED,
                        TOO_SLOW,
                        TOO_LARGE,
                        ENCODED,
                        CONFLICT,
                        OVERLOADED,
                        UNAVAILABLE,
                        BUFFER_FULL,
                        BUFFER_EXPIRED,
                        BUFFER_SHUTDOWN -> true;
            };
        }
    }

    /** Describes why a webhook was not stored. The detail is logged, so it must not contain a token or body content. */
    public record Rejection(Reason reason, String detail) {

        public static final Rejection OVERLOADED = new Rejection(
                Reason.OVERLOADED, "Too many webhooks are in progress, and the sender is not known to retry.");
        public static final Rejection UNAVAILABLE = new Rejection(
                Reason.UNAVAILABLE,
                "PostgreSQL did not confirm the write, and the sender is not known to retry. The outage buffer does not"
                        + " apply; see incumbent.signals.outage-buffer.");

        /** Returns the rejection that corresponds to the HTTP status code of an error response. */
        public static Rejection of(int status, String detail) {
            return new Rejection(
                    switch (status) {
                        case 401 -> Reason.UNAUTHENTICATED;
                        case 403 -> Reason.CLOSED;
                        case 408 -> Reason.TOO_SLOW;
                        case 409 -> Reason.CONFLICT;
                        case 413 -> Reason.TOO_LARGE;
                        case 415 -> Reason.ENCODED;
                        default -> Reason.MALFORMED;
                    },
                    detail);
        }

        /** Returns the rejection for a result, or empty if the signal is stored or the sender is expected to retry. */
        public static Optional<Rejection> of(IntakeResult result) {
            return switch (result) {
                case IntakeResult.Accepted _,
                        IntakeResult.Overloaded _,
                        IntakeResult.Unavailable _,
                        IntakeResult.Challenged _ -> Optional.empty();
                case IntakeResult.Duplicate(var id, var matchedBy) ->
                    matchedBy != MatchedBy.BODY
                            ? Optional.empty()
                            : rejection(
                                    Reason.EQUAL_BODY,
                                    "The request has no idempotency key and the same body as signal " + id
                                            + ", so it was treated as a duplicate. Send"
                                            + " idempotency keys if these are separate events.");
                case IntakeResult.Conflict(var id) ->
                    rejection(Reason.CONFLICT, "Signal " + id + " has the same idempotency key but a different body.");
                case IntakeResult.Rejected _ -> rejection(Reason.REJECTED, "This instance is not the leader.");
                case InvalidRequest.Malformed malformed -> rejection(Reason.MALFORMED, malformed.redactedDetail());
                case InvalidRequest.Unauthenticated(var _, var detail) -> rejection(Reason.UNAUTHENTICATED, detail);
                case InvalidRequest.IntakeClosed(var detail) -> rejection(Reason.CLOSED, detail);
            };
        }

        private static Optional<Rejection> rejection(Reason reason, String detail) {
            return Optional.of(new Rejection(reason, detail));
        }
    }

    /**
     * Identifies the sender of a webhook in the log.
     *
     * @param sourceNames every source name that the request specified
     * @param address the remote address of the connection
     * @param forwardedFor the unverified client address reported by a proxy, or empty if there is none
     * @param authenticated whether the request had a valid token, secret or signature
     */
    public record Sender(
            List<String> sourceNames, String address, Optional<String> forwardedFor, boolean authenticated) {

        private String source() {
            return sourceNames.isEmpty() ? "default" : String.join(",", sourceNames);
        }
    }

    /** A webhook that the outage buffer has dropped, with its idempotency key and the time since its arrival. */
    public record Dropped(UUID id, String source, String key, Duration age) {}

    /** Is notified of the rejections that the status of the group shows. It must not block. */
    public interface Listener {
        /** @param authenticated whether the sender was authenticated, so that a webhook was lost */
        void onRejection(String source, String reason, boolean authenticated);
    }

    private static final Log LOG = Log.of(RejectedSignals.class);

    private final RateLimitedLog limitedLog;
    private final MeterRegistry registry;
    private final Listener listener;

    public RejectedSignals(MeterRegistry registry, Ticker ticker, Listener listener) {
        this.listener = listener;
        this.registry = registry;
        this.limitedLog = new RateLimitedLog(LOG, ticker::nanos);
        for (var reason : Reason.values()) {
            counter(reason); // Register the counter now, so that the first rejection counts as an increase.
            if (reason.isLoss()) {
                lossCounter(reason);
            }
        }
    }

    private Counter counter(Reason reason) {
        return registry.counter("incumbent.signals.refused", "reason", reason.code());
    }

    private Counter lossCounter(Reason reason) {
        return registry.counter("incumbent.signals.lost", "reason", reason.code());
    }

    private void count(Reason reason, String source, boolean authenticated) {
        counter(reason).increment();
        if (authenticated && reason.isLoss()) {
            lossCounter(reason).increment();
            listener.onRejection(
                    Source.VALID_NAME.matcher(source).matches() ? source : "(invalid)", reason.code(), true);
        }
    }

    public void record(Rejection rejection, Sender sender) {
        var reason = rejection.reason();
        count(reason, sender.source(), sender.authenticated());
        var message = LogMessage.of("signal not taken")
                .with("reason", reason.code())
                .withQuoted("source", sanitize(sender.source()))
                .with("address", sender.address());
        if (sender.forwardedFor().isPresent()) {
            message = message.withQuoted(
                    "forwardedFor", sanitize(sender.forwardedFor().get()));
        }
        message = message.withQuoted("detail", replaceQuotes(LogText.detail(rejection.detail())));
        // A standby with the reject policy is expected to reject every webhook, so log that at INFO level.
        limitedLog.log(reason == Reason.REJECTED ? Level.INFO : Level.WARN, reason.code(), message, null);
    }

    /**
     * Adds a request that anyone could have sent to the status, in addition to {@link #record}.
     *
     * @param source empty unless the operator has chosen the name, because no text of such a request may be stored
     */
    public void recordUnauthenticated(Optional<String> source, AuthenticationFailure failure) {
        listener.onRejection(source.orElse("(unknown)"), failure.code(), false);
    }

    /** Records a webhook whose sender has been asked to retry, but is not known to do so. */
    public void recordUnretried(Rejection rejection, String source, boolean authenticated) {
        var reason = rejection.reason();
        count(reason, source, authenticated);
        var message = LogMessage.of("signal not taken")
                .with("reason", reason.code())
                .withQuoted("source", sanitize(source))
                .withQuoted("detail", replaceQuotes(LogText.detail(rejection.detail())));
        limitedLog.log(Level.WARN, reason.code(), message, null);
    }

    /** Records a webhook that the outage buffer has dropped. Logs its key, so that a resend can be requested. */
    public void recordDropped(Rejection rejection, Dropped entry, boolean authenticated) {
        var reason = rejection.reason();
        count(reason, entry.source(), authenticated);
        var message = LogMessage.of("signal not taken")
                .with("reason", reason.code())
                .withQuoted("source", entry.source())
                .with("signal", entry.id())
                .withQuoted("key", sanitize(entry.key()))
                .with("ageMs", entry.age().toMillis())
                .withQuoted("detail", replaceQuotes(LogText.detail(rejection.detail())));
        // Only BUFFER_FULL needs a rate limit. For the other reasons, the buffer's capacity limits the number of lines.
        if (reason == Reason.BUFFER_FULL) {
            limitedLog.log(Level.WARN, reason.code(), message, null);
        } else {
            LOG.warn(message);
        }
    }

    private static String sanitize(String value) {
        return replaceQuotes(LogText.sanitizeValue(value));
    }

    /** Replaces double quotes, so that a value cannot close its quoted log field and inject another field. */
    private static String replaceQuotes(String text) {
        return text.replace('"', '\'');
    }
}
