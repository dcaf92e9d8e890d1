package io.incumbent.proxy;

import io.incumbent.election.Term;
import java.time.Duration;

/** The work of this instance, as far as the proxy needs to know it. No method may block. */
public interface ProxyTarget {

    /** Returns whether the application has been started under the term, and is not being stopped. */
    boolean acceptsRequests(Term term);

    /** Returns whether the work has ended for good, so that a handover has no reason to wait for its requests. */
    boolean hasEnded();

    /** Returns whether the work has failed, so that it should get no new requests during a handover. */
    boolean hasFailed();

    /** Returns how long the application may take to stop its work. */
    Duration stopTimeout();
}
