package io.incumbent.proxy;

import io.incumbent.election.Term;
import io.incumbent.platform.network.ServerAddress;

/** Where a request is sent. */
sealed interface Route {

    ServerAddress address();

    /** To the application of this instance, which is the leader. */
    record Local(ServerAddress address, Term term, String instance) implements Route {}

    /**
     * To the proxy of another instance.
     *
     * @param nonce the random value that the leader has registered. It proves that the request comes from its group and
     *     is meant for this very process, even if another one has taken over its address.
     */
    record Remote(ServerAddress address, String instance, String nonce) implements Route {}
}
