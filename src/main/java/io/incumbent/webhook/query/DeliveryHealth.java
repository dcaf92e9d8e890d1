package io.incumbent.webhook.query;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;

/**
 * What the status of a group says about its deliveries. This record is serialized directly in HTTP responses.
 *
 * @param dead the number of dead letters, up to {@link QueueCounts#MAX_COUNT}
 * @param oldestWaitingSeconds how long the oldest signal has been waiting, or zero if there is none
 * @param failing whether every attempt has failed for a minute, or {@link #FAILURE_THRESHOLD} times in a row
 * @param rejected the webhooks that were authenticated but not stored
 * @param unauthenticated the requests that failed authentication. Anyone can send them, so they affect no state.
 */
@RegisterForReflection
public record DeliveryHealth(
        int dead,
        double oldestWaitingSeconds,
        boolean failing,
        List<DeliveryPause> pauses,
        List<RejectedWebhooks> rejected,
        List<RejectedWebhooks> unauthenticated) {

    public static final int FAILURE_THRESHOLD = 5;
}
