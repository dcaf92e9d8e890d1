package io.incumbent.election.store;

import io.incumbent.election.protocol.Member;
import java.util.List;
import java.util.Map;

/**
 * What a leader that rides through PostgreSQL outages reads with each poll.
 *
 * @param members the other instances
 * @param prospects how each of them would respond to a request for consent. Only the status uses this.
 * @param redisReplicas the most online Redis replicas that any instance has recorded
 */
public record Membership(List<Member> members, Map<String, Prospect> prospects, int redisReplicas) {

    /** What an instance's row says about its consent. The poll statement returns these names. */
    public enum Prospect {
        CONSENTS,
        CANNOT_CONSENT,
        SILENT,
        /** The instance runs a release that does not report whether it can consent. */
        UNREPORTED
    }
}
