package io.incumbent.webhook.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class IntakeMetersTest {

    @Test
    void reportsAFullDiskInWords() {
        try (var log = new LogCapture(IntakeMeters.class)) {
            new IntakeMeters(new SimpleMeterRegistry())
                    .recordStoreFailure(new IllegalStateException(
                            "fenced transaction failed", new SQLException("no space", "53100")));

            assertThat(log.lines()).anyMatch(line -> line.contains("out of disk space. Free up disk space."));
        }
    }
}
