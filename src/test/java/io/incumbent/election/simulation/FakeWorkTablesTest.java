package io.incumbent.election.simulation;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.postgres.WorkFailuresContract;
import io.incumbent.election.work.WorkMachine.Progress;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.time.TestTicker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

class FakeWorkTablesTest implements WorkFailuresContract {

    private final TestTicker ticker = new TestTicker();
    private final FakeWorkTables tables = new FakeWorkTables(ticker, ticker, PlantedBug.NONE);

    @Override
    public void advanceTime(Duration time) {
        ticker.advance(time);
    }

    @Override
    public InstanceUnderTest register(InstanceIdentity identity) {
        var eligibility = new Eligibility(ticker, _ -> {}, true);
        tables.heartbeat(identity);
        return new InstanceUnderTest() {
            @Override
            public WorkMonitor work() {
                return eligibility.work();
            }

            @Override
            public void writeHeartbeat() {
                ticker.advance(Duration.ofMillis(1));
                tables.save(identity, eligibility.backoff());
                tables.heartbeat(identity);
            }

            @Override
            public RecentFailures failures() {
                return tables.failuresOf(identity.instance());
            }

            @Override
            public long lastSavedFailure() {
                return tables.lastSaved(identity.instance());
            }

            @Override
            public void uncordon() {
                tables.forgive(identity.instance());
            }
        };
    }

    @Override
    public void saveProgress(Progress progress) {
        tables.saveProgress(progress);
    }

    @Override
    public List<WorkSnapshot.Failure> storedFailures() {
        return tables.snapshot(Optional.empty(), Instant.EPOCH::plusNanos).failures();
    }
}
