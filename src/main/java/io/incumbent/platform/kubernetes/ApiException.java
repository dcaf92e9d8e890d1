package io.incumbent.platform.kubernetes;

import java.time.Duration;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Thrown when a Kubernetes API request fails. A request that got no response may still have taken effect. The message
 * is a single line intended for operators.
 */
public final class ApiException extends Exception {

    private final KubernetesFailure kind;
    private final Duration retryAfter;

    public ApiException(KubernetesFailure kind, String message) {
        this(kind, message, Duration.ZERO);
    }

    ApiException(KubernetesFailure kind, String message, Duration retryAfter) {
        super(message);
        this.kind = kind;
        this.retryAfter = retryAfter;
    }

    public KubernetesFailure kind() {
        return kind;
    }

    /** Returns the caller's own backoff, or the delay that the server requested if that is longer. */
    public Duration retryDelay(Duration backoff) {
        return ComparableUtils.max(retryAfter, backoff);
    }
}
