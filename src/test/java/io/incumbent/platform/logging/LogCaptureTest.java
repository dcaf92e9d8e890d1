package io.incumbent.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Verifies that a capture works while a parent category is disabled, as it is during a simulation. */
class LogCaptureTest {

    private static final Log LOG = Log.of(LogCaptureTest.class);

    private final Logger parent = Logger.getLogger(Log.category(LogCaptureTest.class.getPackageName()));

    @BeforeEach
    void disableParent() {
        parent.setLevel(Level.OFF);
    }

    @AfterEach
    void enableParent() {
        parent.setLevel(null);
    }

    @Test
    void enablesCategoryUntilLastCaptureIsClosed() {
        try (var capture = new LogCapture(LogCaptureTest.class)) {
            new LogCapture(LogCaptureTest.class).close();

            LOG.info("captured");

            assertThat(capture.lines()).containsExactly("INFO captured");
        }
        assertThat(LOG.isInfoEnabled()).isFalse();
    }
}
