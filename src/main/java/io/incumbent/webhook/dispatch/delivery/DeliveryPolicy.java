package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.MaxAge;
import io.incumbent.webhook.signal.Expire;
import java.time.Duration;
import java.util.Optional;

/** The delivery settings that can differ between sources. */
record DeliveryPolicy(
        Duration initialBackoff,
        Duration maxBackoff,
        MaxAge maxAge,
        Expire expire,
        Duration breakerMaxDelay,
        Duration claimLease) {

    /** Returns the policy of sources that have no settings of their own. */
    static DeliveryPolicy global(DeliveryConfig delivery, DispatchConfig dispatch) {
        return new DeliveryPolicy(
                delivery.initialBackoff(),
                delivery.maxBackoff(),
                new MaxAge(delivery.maxAge(), "incumbent.delivery.max-age"),
                delivery.expire(),
                delivery.breakerMaxDelay(),
                dispatch.claimLease());
    }

    /** Returns the age from which a signal must not be attempted at all, if there is one. */
    Optional<MaxAge> expiryAge() {
        return expire == Expire.ALWAYS ? Optional.of(maxAge) : Optional.empty();
    }
}
