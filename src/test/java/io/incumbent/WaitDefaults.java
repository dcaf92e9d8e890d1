package io.incumbent;

import io.quarkus.test.junit.callback.QuarkusTestBeforeClassCallback;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Configures Awaitility. Quarkus loads its own copy of that library for each test profile, so it repeats this step. */
public final class WaitDefaults implements QuarkusTestBeforeClassCallback {

    /** Awaitility's default of ten seconds is too short on a heavily loaded machine. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Most conditions hold within milliseconds, so polling starts quickly and then backs off to save CPU time. */
    private static final Duration POLL_STEP = Duration.ofMillis(10);

    private static final int MAX_POLL_STEPS = 10;

    @Override
    public void beforeClass(Class<?> testClass) {
        apply();
    }

    static void apply() {
        Awaitility.setDefaultTimeout(TIMEOUT);
        // Awaitility's uncaught exception handler is global. If it were enabled, an exception that one test throws on
        // purpose would fail other tests that run in parallel.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Awaitility.setDefaultPollInterval((polls, _) -> POLL_STEP.multipliedBy(Math.min(polls, MAX_POLL_STEPS)));
    }
}
