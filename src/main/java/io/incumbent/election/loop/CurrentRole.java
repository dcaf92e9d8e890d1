package io.incumbent.election.loop;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.Role;
import io.incumbent.platform.time.Ticker;
import java.util.Optional;

/** Holds the current role of this instance. The election thread publishes it, and any thread can read it. */
public final class CurrentRole {

    private final Ticker ticker;
    private volatile Role role = new Role.Stopped(new Bid("none", 0));

    public CurrentRole(Ticker ticker) {
        this.ticker = ticker;
    }

    public Role get() {
        return role;
    }

    /** Returns this instance's leader record, or empty if it is not the verified leader right now. */
    public Optional<LeaderRecord> verifiedRecord() {
        return role.verifiedRecord(ticker.nanos());
    }

    public void publish(Role next) {
        role = next;
    }
}
