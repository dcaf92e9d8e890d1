package io.incumbent.election.routing;

import java.util.List;
import java.util.Optional;

/** The address family of an EndpointSlice. The constants are spelled as in the Kubernetes API. */
enum AddressFamily {
    IPv4,
    IPv6;

    /** Returns the first of the addresses that belongs to this family. Only an IPv6 address contains a colon. */
    Optional<String> firstAddress(List<String> addresses) {
        return addresses.stream()
                .filter(address -> address.contains(":") == (this == IPv6))
                .findFirst();
    }
}
