package io.incumbent.election.loop;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.SplitBrain;
import io.incumbent.election.protocol.SplitBrain.Kind;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Tracks disagreements between the lease and the term about the leader, and keeps the result of the latest comparison.
 * Every disagreement is counted, but consecutive identical ones are logged only once.
 */
public class SplitBrainLog {

    private static final Log LOG = Log.of(SplitBrainLog.class);

    private final Map<Kind, Counter> counters = new EnumMap<>(Kind.class);
    private final String leaseField;
    private String lastLoggedMessage = "";
    private volatile Optional<Comparison> lastComparison = Optional.empty();

    /**
     * The leaders that the two stores reported in one comparison.
     *
     * @param redis the ID of the instance that holds the lease, if any
     * @param postgres the ID of the instance that holds the term, if any
     * @param at the time of the comparison, according to the local clock
     */
    public record Comparison(Optional<String> redis, Optional<String> postgres, Instant at) {}

    public SplitBrainLog(MeterRegistry registry, LeaseStoreType leaseStore) {
        this.leaseField = leaseStore == LeaseStoreType.REDIS ? "redis" : "lease";
        for (var kind : Kind.values()) {
            counters.put(
                    kind,
                    registry.counter(
                            "incumbent.split.brains", "kind", kind.name().toLowerCase(Locale.ROOT)));
        }
    }

    public void recordComparison(Optional<LeaseHolder> redis, Optional<LeaderRecord> postgres) {
        lastComparison = Optional.of(new Comparison(
                redis.map(holder -> holder.bid().instance()), postgres.map(LeaderRecord::instance), Instant.now()));
    }

    /** Returns the latest comparison, or empty if there has been none yet. */
    public Optional<Comparison> lastComparison() {
        return lastComparison;
    }

    public synchronized void recordSplitBrain(SplitBrain splitBrain) {
        Objects.requireNonNull(counters.get(splitBrain.kind())).increment();

        var message = describe(splitBrain);
        if (!message.text().equals(lastLoggedMessage)) {
            lastLoggedMessage = message.text();
            LOG.error(message);
        }
    }

    private LogMessage describe(SplitBrain splitBrain) {
        var message = LogMessage.of("<<<<< split brain");
        var holder = splitBrain.redis().orElse(null);
        message = holder == null
                ? message.with(leaseField, "none")
                : message.with(leaseField, sanitize(holder.bid())).with(leaseField + "Term", holder.term());
        var leader = splitBrain.postgres().orElse(null);
        message = leader == null
                ? message.with("postgres", "none")
                : message.with("postgres", sanitize(leader.bid()))
                        .with("postgresTerm", leader.term())
                        .with("since", leader.since());
        return splitBrain.kind() == Kind.ONLY_POSTGRES
                ? message.withQuoted("possibleCause", "the leader has a different incumbent.election.lease-store")
                : message;
    }

    /** Records that this leader was granted the lease, but PostgreSQL reported that it does not hold the term. */
    public void recordContradiction(LeaderRecord ownTerm, Optional<LeaderRecord> postgres) {
        var holder = new LeaseHolder(ownTerm.bid(), Optional.of(ownTerm));
        recordSplitBrain(new SplitBrain(Kind.CONTRADICTED, Optional.of(holder), postgres));
    }

    public long count() {
        return (long) counters.values().stream().mapToDouble(Counter::count).sum();
    }

    /** Makes a bid safe to log. It was read from a store, where other clients could have written arbitrary text. */
    private static String sanitize(Bid bid) {
        return LogText.sanitizeValue(bid.toString());
    }
}
