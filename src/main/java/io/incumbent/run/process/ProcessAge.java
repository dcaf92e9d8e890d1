package io.incumbent.run.process;

import io.incumbent.platform.os.Kernel;
import java.time.Duration;

/**
 * The time since {@code main} began. The kernel's start time of the process can be much earlier, because a shell may
 * run other commands before it replaces itself with Incumbent.
 */
public final class ProcessAge {

    private static volatile long mainBeganAt;

    private ProcessAge() {}

    /** Marks the beginning of the invocation. Call it first in {@code main}. */
    public static void start() {
        if (Kernel.isAvailable()) {
            mainBeganAt = Kernel.now();
        }
    }

    /** Returns the age on a monotonic clock that also counts the time that the machine was suspended. */
    public static Duration get() {
        return Duration.ofNanos(Kernel.now() - mainBeganAt);
    }
}
