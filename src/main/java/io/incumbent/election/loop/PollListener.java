package io.incumbent.election.loop;

import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.Poll;

/** Receives the result of each poll of PostgreSQL, one at a time and in order, on any thread. It must not block. */
public interface PollListener {

    /**
     * @param role the role of this instance when the query was sent
     * @param sentAt when the query was sent, in nanoseconds of the monotonic clock
     */
    void onPoll(Poll poll, Role role, long sentAt);
}
