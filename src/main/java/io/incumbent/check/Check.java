package io.incumbent.check;

import java.time.Duration;
import java.util.function.Consumer;

/** The checks for one component. They run sequentially, while different components are checked concurrently. */
public interface Check {

    Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** Returns the name under which a timeout or an unexpected error is reported. */
    String name();

    /** Reports each result as soon as it is known, so that a later timeout does not discard it. */
    void run(Consumer<Result> results) throws Exception;

    /** Returns the time limit for {@link #run}. It is a last resort, because each call has a shorter timeout. */
    default Duration timeout() {
        return DEFAULT_TIMEOUT;
    }
}
