package io.incumbent.webhook.intake.write;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.resend.ResendFilter;
import io.incumbent.webhook.signal.LocalWakeup;
import io.micrometer.core.instrument.MeterRegistry;

/** Wires up the classes of this package for the tests of other packages. */
public final class TestWriters {

    private TestWriters() {}

    public static IdempotentInsert newInsert(FencedTestLeadership leadership, SignalsConfig config) {
        return new IdempotentInsert(leadership.identity(), new BodyKeyUses(leadership.identity(), config));
    }

    public static SignalWriter newWriter(
            FencedTestLeadership leadership,
            SignalsConfig config,
            ResendFilter resends,
            RecoveryDelay recovery,
            LocalWakeup wakeup,
            IntakeMeters meters,
            MeterRegistry registry,
            Ticker ticker) {
        var insert = newInsert(leadership, config);
        var order = new ArrivalOrder(leadership.identity());
        return new SignalWriter(
                leadership,
                leadership.connections(),
                insert,
                new BatchTransaction(insert, new DatabaseClock(ticker), resends, recovery, order),
                wakeup,
                meters,
                new StoredResults(new BodyMismatches(registry, System::nanoTime), config),
                System::nanoTime,
                config,
                () -> FencedTestLeadership.DEFAULT_TIMEOUT);
    }
}
