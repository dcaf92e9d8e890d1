package io.incumbent.election.monitoring;

import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Acknowledgment;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.RideThrough;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/** Logs when the leader starts to ride through a PostgreSQL outage, and why it stops. */
public final class RideThroughLog implements TransitionListener {

    private static final Log LOG = Log.of(RideThroughLog.class);

    private final Duration limit;

    // As of the previous transition. Both depend on the time, so the "before" role cannot tell what they were then.
    private boolean wasRiding;
    private boolean wasTrusted;

    /** The latest acknowledgment of the lease, if it lacked a Redis replica. A renewal of the term clears it. */
    private Optional<Acknowledgment> incompleteAcknowledgment = Optional.empty();

    public RideThroughLog(Duration limit) {
        this.limit = limit;
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        boolean trusted = step.role().verifiedRecord(now).isPresent();
        boolean riding = step.role() instanceof Role.Leader leader && leader.isRidingThrough(now);
        if (before instanceof Role.Leader previous && step.role() instanceof Role.Leader) {
            var term = previous.record().term();
            boolean hasExpired = wasTrusted && !trusted;
            boolean postgresWasFailing =
                    wasRiding || !previous.renewals().term().isGranted();
            if (riding && !wasRiding) {
                LOG.warn(LogMessage.of("cannot renew the term in PostgreSQL; riding through the outage with the"
                                + " consent of all known instances")
                        .with("term", term)
                        .with("limitMs", limit.toMillis()));
            } else if (wasRiding && !riding && trusted) {
                LOG.info(LogMessage.of("PostgreSQL has renewed the term; the ride-through has ended")
                        .with("term", term));
            } else if (hasExpired && postgresWasFailing) {
                LOG.warn(LogMessage.of("cannot ride through the PostgreSQL outage: " + cause(previous, event))
                        .with("term", term));
            }
        }
        if (event instanceof Event.RepliesRead read) {
            incompleteAcknowledgment = Optional.of(read.acknowledgment()).filter(it -> !it.isComplete());
        } else if (event instanceof Event.TermResponded(var _, var _, TermResponse.Granted _)) {
            incompleteAcknowledgment = Optional.empty();
        }
        wasRiding = riding;
        wasTrusted = trusted;
    }

    private String cause(Role.Leader leader, Event event) {
        if (event instanceof Event.ClockJumped) {
            return "the clock has jumped";
        }
        return switch (leader.rideThrough().phase()) {
            case RideThrough.AwaitingConsent awaiting
            when awaiting.vetoedBy().isPresent() ->
                awaiting.vetoedBy().get() + " can write to PostgreSQL and has vetoed";
            case RideThrough.AwaitingConsent _
            when incompleteAcknowledgment.isPresent() -> describe(incompleteAcknowledgment.get());
            case RideThrough.AwaitingConsent awaiting
            when !awaiting.missing().isEmpty() ->
                "no consent from "
                        + awaiting.missing().stream()
                                .map(LogText::sanitizeValue)
                                .collect(Collectors.joining(", "))
                        + ", which may have crashed, or may be unable to reach Redis";
            case RideThrough.AwaitingConsent _, RideThrough.AwaitingLease _ ->
                "Redis did not renew the lease in time, or this process was paused";
            case RideThrough.Inactive _ when wasRiding -> "it has outlasted incumbent.election.database-outage-limit";
            case RideThrough.Inactive _ -> "it began before this leader had read the list of instances";
        };
    }

    private static String describe(Acknowledgment acknowledgment) {
        var expected = acknowledgment.expected();
        return expected.isPresent()
                ? RedisReplicas.missing(acknowledgment.received(), expected.getAsInt())
                        .text()
                : RedisReplicas.unreported().text();
    }
}
