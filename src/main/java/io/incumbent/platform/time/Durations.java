package io.incumbent.platform.time;

import java.time.Duration;

/** The counterparts of {@link Math#min} and {@link Math#max} for durations. */
public final class Durations {

    private Durations() {}

    public static Duration min(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }

    public static Duration max(Duration first, Duration second) {
        return first.compareTo(second) > 0 ? first : second;
    }
}
