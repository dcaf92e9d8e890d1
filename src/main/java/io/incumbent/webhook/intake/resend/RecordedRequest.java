package io.incumbent.webhook.intake.resend;

import io.incumbent.webhook.intake.row.SignalArrival;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * A row of {@code signal_requests}.
 *
 * @param confirmed whether the request is known not to have failed, so that no other request can be its resend
 * @param openUntil when the request stopped accounting for a resend, or empty if it does so for the whole period
 * @param signal the signal that was stored for this request, or empty if there is none
 * @param reservedId the ID for a signal of its own, which only a duplicate whose content was kept has
 */
record RecordedRequest(
        RequestKey key,
        Instant arrivedAt,
        boolean confirmed,
        Optional<Instant> openUntil,
        Optional<SignalArrival> signal,
        Optional<UUID> reservedId) {}
