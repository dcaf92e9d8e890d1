package io.incumbent.webhook.intake.buffer;

import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.intake.write.RecoveryDelay;
import io.incumbent.webhook.intake.write.SignalWriter;

/** Creates the classes of this package for the tests of other packages. */
public final class TestBuffers {

    private TestBuffers() {}

    public static BufferFlusher newFlusher(
            SignalWriter writer,
            RecoveryDelay recovery,
            RejectedSignals rejections,
            IntakeMeters meters,
            SignalsConfig config,
            Ticker ticker,
            Loops loops) {
        return new BufferFlusher(writer, recovery, rejections, meters, config, ticker, loops);
    }

    public static BufferedIntake newIntake(BufferFlusher flusher, SignalsConfig config, Ticker ticker) {
        return new BufferedIntake(flusher, config, ticker);
    }
}
