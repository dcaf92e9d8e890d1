package io.incumbent.election.monitoring;

import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Logs one line per term. A standby logs who the leader is, and a new leader logs why the previous term ended. */
public final class LeaderChangeLog implements TransitionListener {

    private static final Log LOG = Log.of(LeaderChangeLog.class);

    /** Delays the history query, so that it does not compete with the work that a new leader resumes. */
    private static final Duration QUERY_DELAY = Duration.ofMillis(250);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final int MAX_ATTEMPTS = 5;

    private final Function<Term, Optional<Entry>> termBefore;
    private final Threads threads;
    private Optional<LeaderRecord> lastLeader = Optional.empty();

    /** @param termBefore reads the history entry of the latest term before the given one */
    public LeaderChangeLog(Function<Term, Optional<Entry>> termBefore, Threads threads) {
        this.termBefore = termBefore;
        this.threads = threads;
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        var own = step.role().verifiedRecord(now);
        var leader = own.or(() -> step.role().knownLeader(now));
        if (leader.isEmpty() || isLogged(leader.get()) || !LOG.isInfoEnabled()) {
            return;
        }
        lastLeader = leader;
        var record = leader.get();
        if (own.isPresent()) {
            threads.schedule(QUERY_DELAY, () -> logTakeover(record, /* attempt= */ 1));
        } else {
            LOG.info(LogMessage.of("this instance is a standby")
                    .with("leader", LogText.sanitizeValue(record.instance()))
                    .with("hostname", LogText.sanitizeValue(record.hostname()))
                    .with("term", record.term()));
        }
    }

    /** Compares only the bid and the term, because the two stores may report the election time differently. */
    private boolean isLogged(LeaderRecord leader) {
        return lastLeader
                .filter(last -> last.bid().equals(leader.bid()) && last.term().equals(leader.term()))
                .isPresent();
    }

    private void logTakeover(LeaderRecord leader, int attempt) {
        try {
            termBefore.apply(leader.term()).ifPresent(previous -> LOG.info(takeoverMessage(leader, previous)));
        } catch (RuntimeException e) {
            // Log at debug level only, because the election already logs store outages.
            LOG.debug("cannot read why the previous term ended", e);
            if (attempt < MAX_ATTEMPTS) {
                threads.schedule(RETRY_DELAY, () -> logTakeover(leader, attempt + 1));
            }
        }
    }

    private static LogMessage takeoverMessage(LeaderRecord leader, Entry previous) {
        var reason = Objects.requireNonNullElse(previous.lostReason(), "unknown");
        var explanation = Stream.of(EndReason.values())
                .filter(known -> known.code().equals(reason))
                .map(LeaderChangeLog::explain)
                .findFirst()
                .orElse("the previous term ended");
        return LogMessage.of("took over leadership because " + explanation)
                .with("term", leader.term())
                .with("previousLeader", LogText.sanitizeValue(previous.instance()))
                .with("previousTerm", previous.term())
                .with("reason", LogText.sanitizeValue(reason));
    }

    private static String explain(EndReason reason) {
        return switch (reason) {
            case STEPPED_DOWN -> "the previous leader stepped down";
            case UNHEALTHY -> "the previous leader's application was unhealthy";
            case DETACHED -> "the previous leader's application detached";
            case FAILED -> "the work failed on the previous leader";
            case FAILBACK -> "this instance has a higher priority";
            case NO_WORK -> "the previous leader had neither a program nor a session socket";
            case SHUTDOWN -> "the previous leader shut down";
            case CRASHED -> "the previous leader crashed";
            case EXITED -> "the previous leader's program exited";
            case EXPIRED -> "the previous leader's term expired";
            case SUPERSEDED -> "the previous term was superseded";
            case SPLIT_BRAIN -> "the lease and the term disagreed about the previous leader";
            case UNVERIFIED -> "the previous term could not be verified";
        };
    }
}
