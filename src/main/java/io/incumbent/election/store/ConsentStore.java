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

    /** The mailbox after a request, and how many replicas have acknowledged the current grant of the lease. */
    record Receipt(ConsentMailbox mailbox, Acknowledgment acknowledgment) {}

    /** Returns what is known about the replicas. This does not call the store. */
    RedisReplicas replicas();

    /**
     * If the request's bid holds the lease, attaches the request to the current grant and notifies the group. Then
     * waits for the replicas to acknowledge that grant, for at most a part of the timeout.
     */
    Receipt request(ConsentRequest request, Duration timeout);

    /** Stores the reply, if any, and reads the mailbox. A stored {@link ConsentReply.Departure} is never replaced. */
    ConsentMailbox read(Optional<ConsentReply> reply, Duration timeout);
}
