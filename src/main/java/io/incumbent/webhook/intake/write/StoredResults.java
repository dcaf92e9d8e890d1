package io.incumbent.webhook.intake.write;

import io.incumbent.election.Term;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.MatchedBy;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.SignalsConfig.KeyConflict;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.intake.row.SignalKey.OnBodyMismatch;
import io.incumbent.webhook.intake.write.BodyMismatches.Outcome;
import io.incumbent.webhook.intake.write.IdempotentInsert.Stored;
import io.incumbent.webhook.signal.TraceContext;
import jakarta.inject.Singleton;
import java.util.Optional;

/** Turns the outcome of a committed write into the result for the sender, and logs it. */
@Singleton
class StoredResults {
    /** Operators enable these messages under the writer's category. */
    private static final Log LOG = Log.of(SignalWriter.class);

    private final BodyMismatches mismatches;
    private final SignalsConfig signalsConfig;

    StoredResults(BodyMismatches mismatches, SignalsConfig signalsConfig) {
        this.mismatches = mismatches;
        this.signalsConfig = signalsConfig;
    }

    /** Returns the result for the sender, and records a body mismatch if there was one. */
    IntakeResult resolve(NewSignal signal, Stored stored, Optional<Term> term) {
        log(signal, stored, term);
        return switch (stored) {
            case Stored.Inserted(var id) -> new IntakeResult.Accepted(id, term);
            case Stored.InsertedVariant(var id, var earlierId) -> {
                mismatches.record(Outcome.STORED, signal, earlierId);
                yield new IntakeResult.Accepted(id, term);
            }
            case Stored.Resent(var id) -> {
                LOG.info(LogMessage.of("treating an identical webhook as a resend")
                        .with("source", signal.source())
                        .with("signal", id));
                yield new IntakeResult.Duplicate(id, MatchedBy.RESEND);
            }
            case Stored.SameBody(var id) -> new IntakeResult.Duplicate(id, matchedBy(signal.key()));
            case Stored.DifferentBody(var id) -> {
                boolean conflict = isConflict(signal.key());
                mismatches.record(conflict ? Outcome.REJECTED : Outcome.DROPPED, signal, id);
                yield conflict
                        ? new IntakeResult.Conflict(id)
                        : new IntakeResult.Duplicate(id, matchedBy(signal.key()));
            }
        };
    }

    private static MatchedBy matchedBy(SignalKey key) {
        return key.isDerivedFromBody() ? MatchedBy.BODY : MatchedBy.KEY;
    }

    private boolean isConflict(SignalKey key) {
        return key.onBodyMismatch() == OnBodyMismatch.CONFLICT && signalsConfig.keyConflict() == KeyConflict.REFUSE;
    }

    /** Logs at DEBUG level only, because there can be thousands of signals per second. */
    private static void log(NewSignal signal, Stored stored, Optional<Term> term) {
        if (!LOG.isDebugEnabled()) {
            return;
        }
        var outcome = switch (stored) {
            case Stored.Inserted _, Stored.InsertedVariant _ -> "accepted";
            case Stored.SameBody _, Stored.Resent _ -> "is a duplicate";
            case Stored.DifferentBody _ -> "has a duplicate key but a different body";
        };
        LOG.debug(LogMessage.of("signal " + outcome)
                .with("signal", stored.id())
                .with("source", signal.source())
                .withQuoted("key", LogText.sanitizeValue(signal.key().text()))
                .with("term", term.map(Term::toString).orElse("none"))
                .with("trace", signal.trace().map(TraceContext::traceId).orElse("none")));
    }
}
