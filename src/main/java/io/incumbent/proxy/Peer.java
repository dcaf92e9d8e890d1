package io.incumbent.proxy;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The other end of a client connection, and the addresses that keep its remote requests from looking like localhost.
 *
 * @param acceptedOn the address of this host to which the peer has connected
 * @param hostAddresses see {@link HostAddresses}
 */
record Peer(InetAddress address, InetAddress acceptedOn, Supplier<List<InetAddress>> hostAddresses) {

    /** Returns a non-loopback address of the peer's host, or {@code unknown} (RFC 7239, 6.2) if it has none. */
    String nonLoopbackName() {
        return address.isLoopbackAddress()
                ? findHostAddress(_ -> true).map(InetAddress::getHostAddress).orElse("unknown")
                : address.getHostAddress();
    }

    /** Returns a non-loopback address of this host from which the target can be reached, if there is one. */
    Optional<InetAddress> sourceFor(InetAddress target) {
        return findHostAddress(source -> (source instanceof Inet4Address) == (target instanceof Inet4Address));
    }

    /** Prefers the address that the peer has used, because another one may be in a network that is trusted more. */
    private Optional<InetAddress> findHostAddress(Predicate<InetAddress> condition) {
        return HostAddresses.isUsable(acceptedOn) && condition.test(acceptedOn)
                ? Optional.of(acceptedOn)
                : hostAddresses.get().stream().filter(condition).findFirst();
    }
}
