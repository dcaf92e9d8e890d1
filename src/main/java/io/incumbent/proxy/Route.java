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
     * @param nonce the random value that the leader has registered. It proves to the receiver that the request comes
     *     from its group, and is not meant for an earlier process that had the same address.
     */
    record Remote(ServerAddress address, String instance, String nonce) implements Route {}
}
