package io.incumbent.election.protocol;

import io.incumbent.platform.time.Deadline;
import java.util.List;
import java.util.Optional;

/**
 * What a leader needs to continue during a PostgreSQL outage. See {@link RideThroughTransitions}.
 *
 * @param known the instances that must consent, or empty until the leader has polled the instances in this term
 * @param grantedTrust the end of the validity period that PostgreSQL itself has granted
 * @param lastNumber the number of the latest request for consent
 */
public record RideThrough(Optional<KnownInstances> known, Deadline grantedTrust, long lastNumber, Phase phase) {

    /** How far the leader has come in extending its validity period. */
    public sealed interface Phase {}

    /** PostgreSQL is renewing the term, or the leader cannot ride through. */
    public record Inactive() implements Phase {}

    /**
     * The leader needs a new grant of the lease before it can ask for consent.
     *
     * @param firstNumber see {@link ConsentRequest#firstNumber}
     * @param usedTrust the time that the lease validity must exceed before the next request for consent is sent,
     *     because consent extends the term only as far as the lease is valid
     * @param renewAt when to renew the lease for that request
     */
    public record AwaitingLease(long firstNumber, Deadline usedTrust, Deadline renewAt) implements Phase {}

    /**
     * The leader has asked for consent.
     *
     * @param offeredTrust the end of the lease validity when the request was first sent. Consent extends no further.
     * @param missing the known instances that had not consented at the latest read
     * @param vetoedBy an instance that had vetoed at the latest read
     */
    public record AwaitingConsent(
            long firstNumber, Deadline offeredTrust, Deadline repeatAt, List<String> missing, Optional<String> vetoedBy)
            implements Phase {}

    static RideThrough initial(Deadline termTrust) {
        return new RideThrough(Optional.empty(), termTrust, 0, new Inactive());
    }

    Optional<Deadline> wakeAt() {
        return switch (phase) {
            case Inactive _ -> Optional.empty();
            case AwaitingLease awaiting -> Optional.of(awaiting.renewAt());
            case AwaitingConsent awaiting -> Optional.of(awaiting.repeatAt());
        };
    }

    boolean lacksConsent() {
        return phase instanceof AwaitingConsent;
    }

    boolean isVetoed() {
        return phase instanceof AwaitingConsent awaiting && awaiting.vetoedBy().isPresent();
    }

    RideThrough withPhase(Phase next) {
        return new RideThrough(known, grantedTrust, lastNumber, next);
    }

    RideThrough withKnown(Optional<KnownInstances> instances) {
        return new RideThrough(instances, grantedTrust, lastNumber, phase);
    }

    RideThrough withGrantedTrust(Deadline trust) {
        return new RideThrough(known, trust, lastNumber, phase);
    }

    RideThrough withNextNumber() {
        return new RideThrough(known, grantedTrust, lastNumber + 1, phase);
    }
}
