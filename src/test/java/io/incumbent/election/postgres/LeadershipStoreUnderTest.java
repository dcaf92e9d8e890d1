package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.TermStore.Standbys;
import java.time.Duration;
import java.util.Optional;

/** A real or fake leadership store whose clock the test controls. */
public interface LeadershipStoreUnderTest {

    TermResponse claim(Bid bid, Term highestTerm, Continuity continuity);

    default TermResponse claim(Bid bid, Term highestTerm) {
        return claim(bid, highestTerm, Continuity.NONE);
    }

    TermResponse renew(Bid bid, Term term, Continuity continuity);

    default TermResponse renew(Bid bid, Term term) {
        return renew(bid, term, Continuity.NONE);
    }

    /** Moves the server to its next timeline, without losing a commit. */
    void promote();

    void release(Bid bid, Optional<String> successor);

    default void release(Bid bid) {
        release(bid, Optional.empty());
    }

    /** Releases the term of an instance whose process has died. */
    void releaseCrashed(String instance);

    /** Reads the current term on behalf of a standby. */
    ReadResponse read(String instance);

    /** Marks the instance as shutting down. */
    void markShuttingDown(String instance);

    /** Returns the possible successors of the leader of {@code term}. */
    Standbys standbys(String leader, Term term);

    void setPaused(boolean paused);

    void setCordoned(String instance, boolean cordoned);

    VerifyResponse readBack();

    Duration ttl();

    /** Advances the store's clock. A negative duration simulates a database clock that jumps backward. */
    void advanceTime(Duration duration);
}
