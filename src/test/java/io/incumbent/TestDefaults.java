package io.incumbent;

import io.incumbent.cli.http.HttpConnector;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.eclipse.microprofile.context.spi.ContextManagerProvider;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Sets the state that all tests in a JVM share, so that it does not depend on their order. */
public final class TestDefaults implements LauncherSessionListener {

    /** Awaitility's default of ten seconds is too short on a heavily loaded machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Most conditions hold within milliseconds, so polling starts quickly and then backs off to save CPU time. */
    private static final Duration POLL_STEP = Duration.ofMillis(10);

    private static final int MAX_POLL_STEPS = 10;

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        // The first connector configures the JDK's HTTP client, which works only before any library has used it.
        var _ = new HttpConnector(TIMEOUT, Optional.empty());
        // Outside Quarkus, Mutiny loads this provider on first use, which fails if two threads do so at the same time.
        var _ = ContextManagerProvider.instance();

        // Every TLS context passes its key through an in-memory key store, which hashes the password 10,000 times.
        System.setProperty("keystore.pkcs12.keyPbeIterationCount", "1");
        Awaitility.setDefaultTimeout(TIMEOUT);
        // Awaitility's uncaught exception handler is global. If it were enabled, an exception that one test throws on
        // purpose would fail other tests that run in parallel.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Awaitility.setDefaultPollInterval((polls, _) -> POLL_STEP.multipliedBy(Math.min(polls, MAX_POLL_STEPS)));
    }
}
