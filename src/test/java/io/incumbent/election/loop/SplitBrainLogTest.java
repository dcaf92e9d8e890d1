package io.incumbent.election.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.SplitBrain;
import io.incumbent.election.protocol.SplitBrain.Kind;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.logging.LogCapture;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SplitBrainLogTest {

    private static final LeaderRecord OUR_RECORD = record("ours/1");

    @Test
    void sanitizesAndTruncatesStoreValues() {
        var multiline = record("x\n2026-01-01 00:00:00 FATAL forged");
        var oversized = record("x/ ".repeat(100_000));

        try (var log = new LogCapture(SplitBrainLog.class)) {
            var meters = new SimpleMeterRegistry();
            var splitBrainLog = new SplitBrainLog(meters, LeaseStoreType.REDIS);
            splitBrainLog.recordSplitBrain(new SplitBrain(Kind.DIFFERENT, holder(oversized), Optional.of(multiline)));
            splitBrainLog.recordSplitBrain(new SplitBrain(Kind.ONLY_REDIS, holder(multiline), Optional.empty()));
            splitBrainLog.recordSplitBrain(
                    new SplitBrain(Kind.ONLY_POSTGRES, Optional.empty(), Optional.of(oversized)));
            splitBrainLog.recordContradiction(OUR_RECORD, Optional.of(multiline));

            assertThat(log.lines())
                    .hasSize(4)
                    .allSatisfy(line -> assertThat(line).hasSizeLessThan(600).doesNotContain("\n"));
            assertThat(splitBrainLog.count()).isEqualTo(4);
            assertThat(meters.get("incumbent.split.brains").counters())
                    .hasSize(4)
                    .allSatisfy(counter -> assertThat(counter.count()).isEqualTo(1));
        }
    }

    private static Optional<LeaseHolder> holder(LeaderRecord record) {
        return Optional.of(new LeaseHolder(record.bid(), Optional.of(record)));
    }

    private static LeaderRecord record(String bid) {
        return new LeaderRecord(Bid.parse(bid), new Term(7), "host", Instant.EPOCH);
    }
}
