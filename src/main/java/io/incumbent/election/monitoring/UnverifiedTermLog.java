package io.incumbent.election.monitoring;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role.Candidate;
import io.incumbent.election.protocol.Role.Verifying;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import org.jboss.logging.Logger.Level;

/** Logs and counts terms that this instance claimed but failed to verify. */
final class UnverifiedTermLog {

    private static final Log LOG = Log.of(UnverifiedTermLog.class);

    private final Level level;
    private final MeterRegistry meters;

    UnverifiedTermLog(Level level, MeterRegistry meters) {
        this.level = level;
        this.meters = meters;
        for (var cause : Cause.values()) {
            counter(cause); // Exports the metric before the first failure.
        }
    }

    /** Why a term could not be verified. The lowercase name is the value of the {@code cause} metric label. */
    private enum Cause {
        /** The read-back showed a different holder. */
        OTHER,
        /** The read-back showed no holder. */
        NOBODY,
        /** The read-back did not complete in time. */
        NO_ANSWER,
        /** Redis did not store the term with the lease. */
        LEASE,
        /** The wall clock jumped, so the grant may have expired. */
        CLOCK
    }

    /** @param elapsedMillis the time since the term was granted */
    void recordAbandoned(Candidate role, Event event, long elapsedMillis) {
        if (role instanceof Verifying verifying) { // In the other phases, no term has been granted yet.
            var cause = cause(verifying, event);
            counter(cause).increment();
            LOG.log(
                    level,
                    LogMessage.of("<<<<< leadership not verified")
                            .with("term", verifying.record().term())
                            .with("cause", cause.name().toLowerCase(Locale.ROOT))
                            .with("expected", format(verifying.record()))
                            .with("found", describeObservedHolder(event))
                            .with("afterMs", elapsedMillis));
        }
    }

    private static Cause cause(Verifying role, Event event) {
        return switch (event) {
            case Event.Verified(var _, VerifyResponse.Observed(var record)) ->
                record.isPresent() ? Cause.OTHER : Cause.NOBODY;
            case Event.Verified(var _, VerifyResponse.Expired _) -> Cause.NOBODY;
            case Event.LeaseResponded _ -> Cause.LEASE;
            case Event.ClockJumped _ -> Cause.CLOCK;
            // The candidate has timed out. If the read-back has succeeded, it was still waiting for Redis.
            case Event _ -> role.verified() ? Cause.LEASE : Cause.NO_ANSWER;
        };
    }

    private static String describeObservedHolder(Event event) {
        return switch (event) {
            case Event.Verified(var _, VerifyResponse.Observed(var record)) ->
                record.map(UnverifiedTermLog::format).orElse("nobody");
            case Event.Verified(var _, VerifyResponse.Expired _) -> "nobody";
            case Event _ -> "none"; // No read-back result is available, whereas "nobody" means a free term.
        };
    }

    private Counter counter(Cause cause) {
        return meters.counter(
                "incumbent.leadership.unverified", "cause", cause.name().toLowerCase(Locale.ROOT));
    }

    private static String format(LeaderRecord record) {
        return record.bid() + "@" + record.term();
    }
}
