package io.incumbent.webhook.intake.write;

import io.incumbent.election.FenceTimeout;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.resend.OpenRequests;
import io.incumbent.webhook.intake.resend.RequestTable;
import io.incumbent.webhook.intake.resend.ResendFilter;
import io.incumbent.webhook.signal.LocalWakeup;
import io.micrometer.core.instrument.MeterRegistry;

/** Wires up the classes of this package for the tests of other packages. */
public final class TestWriters {

    private TestWriters() {}

    public static IdempotentInsert newInsert(FencedTestLeadership leadership, SignalsConfig config) {
        return new IdempotentInsert(leadership.identity(), new BodyKeyUses(leadership.identity(), config));
    }

    /** The two components that write to the database. */
    public record Writers(SignalWriter signals, Confirmations confirmations) {}

    public static Writers newWriters(
            FencedTestLeadership leadership,
            SignalsConfig config,
            RecoveryDelay recovery,
            LocalWakeup wakeup,
            IntakeMeters meters,
            MeterRegistry registry,
            Ticker ticker,
            Loops loops) {
        var connections = leadership.connections();
        FenceTimeout timeout = () -> FencedTestLeadership.DEFAULT_TIMEOUT;
        var insert = newInsert(leadership, config);
        var order = new ArrivalOrder(leadership.identity());
        var clock = new DatabaseClock(ticker);
        var requests = new RequestTable(leadership.identity());
        var openRequests = new OpenRequests();
        var resends = new ResendFilter(requests, openRequests);
        var transaction = new BatchTransaction(
                insert, clock, resends, recovery, order, new LateSignals(leadership.identity(), order));
        var signals = new SignalWriter(
                leadership,
                leadership.identity(),
                connections,
                new PlainInsert(leadership, connections, insert, clock, resends, order, timeout),
                transaction,
                wakeup,
                meters,
                new StoredResults(new BodyMismatches(registry, System::nanoTime), config),
                System::nanoTime,
                config,
                timeout);
        return new Writers(
                signals,
                new Confirmations(connections, requests, openRequests, transaction, wakeup, timeout, ticker, loops));
    }
}
