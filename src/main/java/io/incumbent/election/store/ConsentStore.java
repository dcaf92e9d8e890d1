package io.incumbent.election.store;

import io.incumbent.election.protocol.Acknowledgment;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import java.time.Duration;
import java.util.Optional;

/**
 * Carries the messages that let a leader ride through a PostgreSQL outage. Losing or delaying a message can stop the
 * leader, but never affects safety. A call without a response throws a {@link RuntimeException}.
 */
public interface ConsentStore {

    /** The mailbox after a request, and how far the grant that the request is attached to has been replicated. */
    record Receipt(ConsentMailbox mailbox, Acknowledgment acknowledgment) {}

    /** Returns what is known about the replicas. This does not call the store. */
    RedisReplicas replicas();

    /**
     * Attaches a request to the current grant of the lease and notifies the group, if its bid holds the lease. Then
     * waits for the replicas, for a part of the timeout at most.
     */
    Receipt request(ConsentRequest request, Duration timeout);

    /** Reads the mailbox, after storing the given reply. Nothing replaces a {@link ConsentReply.Departure}. */
    ConsentMailbox read(Optional<ConsentReply> reply, Duration timeout);
}
