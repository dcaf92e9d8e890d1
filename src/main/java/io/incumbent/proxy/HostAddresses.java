package io.incumbent.proxy;

import io.incumbent.platform.time.Deadline;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** The addresses of this host's network interfaces. They are cached, because listing them takes many system calls. */
final class HostAddresses implements Supplier<List<InetAddress>> {

    private static final Duration LIFETIME = Duration.ofSeconds(1);

    private List<InetAddress> addresses = List.of();
    private Deadline expiresAt = new Deadline(System.nanoTime());

    /** Returns the addresses that pass {@link #isUsable}, ordered by interface index. */
    @Override
    public List<InetAddress> get() {
        long now = System.nanoTime();
        if (expiresAt.hasPassed(now)) {
            expiresAt = Deadline.after(LIFETIME, now);
            try {
                addresses = list();
            } catch (IOException _) {
                // An interface has just been removed, or no file descriptor is free. Keep the previous list.
            }
        }
        return addresses;
    }

    /** Excludes loopback addresses, and IPv6 link-local addresses, from which Linux cannot connect to {@code ::1}. */
    static boolean isUsable(InetAddress address) {
        return !address.isLoopbackAddress() && !(address instanceof Inet6Address && address.isLinkLocalAddress());
    }

    private static List<InetAddress> list() throws IOException {
        var found = new ArrayList<InetAddress>();
        var interfaces = NetworkInterface.networkInterfaces()
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .toList();
        for (var network : interfaces) {
            for (var address : network.inetAddresses().toList()) {
                if (isUsable(address) && network.isUp()) {
                    found.add(InetAddress.getByAddress(address.getAddress())); // Drops the IPv6 scope.
                }
            }
        }
        return List.copyOf(found);
    }
}
