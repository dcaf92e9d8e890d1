package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.time.Deadline;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.intake.json.JsonPointer;
import io.incumbent.webhook.intake.json.StrictJsonReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Tracks the tenants that the target has throttled. A tenant is identified by a source and a value in the signal's
 * body. Not thread-safe.
 */
final class TenantHolds {

    /** The maximum number of tenants on hold, which bounds memory use. Additional tenants are not put on hold. */
    static final int MAX_TENANTS = 10_000;

    /** @param name a digest of the value in the body, because the value itself can be of any size */
    record Tenant(String source, String name) {}

    private final Optional<JsonPointer> pointer;
    private final Map<Tenant, Deadline> holds = new HashMap<>();

    /** @param pointer the location of the tenant in the body, or empty if tenants are not distinguished */
    TenantHolds(Optional<JsonPointer> pointer) {
        this.pointer = pointer;
    }

    /** Returns the tenant of a signal, or empty if it has none or its body is not JSON. */
    Optional<Tenant> findTenant(ClaimedSignal signal) {
        return pointer.flatMap(tenantPointer ->
                        new StrictJsonReader().tryRead(signal.body().bytes()).flatMap(tenantPointer::find))
                .map(value -> new Tenant(signal.source(), HexFormat.of().formatHex(value.digest())));
    }

    void hold(Tenant tenant, Duration retryAfter, long now) {
        if (heldCount(now) < MAX_TENANTS || holds.containsKey(tenant)) {
            holds.put(tenant, Deadline.after(ComparableUtils.min(retryAfter, ThrottleHold.MAX_HOLD), now));
        }
    }

    /** Returns how long the signal's tenant remains on hold, or zero if the signal may be sent. */
    Duration remainingHold(ClaimedSignal signal, long now) {
        if (heldCount(now) == 0) { // Avoids parsing the body.
            return Duration.ZERO;
        }
        return findTenant(signal)
                .map(holds::get)
                .map(until -> until.remaining(now))
                .orElse(Duration.ZERO);
    }

    /** Forgets the holds that have ended, and returns the number of tenants that remain on hold. */
    int heldCount(long now) {
        holds.values().removeIf(until -> until.hasPassed(now));
        return holds.size();
    }
}
