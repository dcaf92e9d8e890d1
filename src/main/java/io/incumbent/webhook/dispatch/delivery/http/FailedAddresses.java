package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the addresses that recently failed to connect. It outlives the connection pools, because an unresponsive
 * address would otherwise delay deliveries again each time the pool is replaced. Not thread-safe.
 */
final class FailedAddresses {

    private static final Duration RETENTION = Duration.ofMinutes(5);

    private final Map<InetAddress, Deadline> expiries = new HashMap<>();
    private final Ticker ticker;

    FailedAddresses(Ticker ticker) {
        this.ticker = ticker;
    }

    void add(InetAddress address) {
        expiries.put(address, Deadline.after(RETENTION, ticker.nanos()));
    }

    void remove(InetAddress address) {
        expiries.remove(address);
    }

    /** Returns the addresses in the order in which to try them. */
    List<InetAddress> sortFailedLast(List<InetAddress> addresses) {
        if (expiries.isEmpty()) {
            return addresses;
        }
        expiries.values().removeIf(expiry -> expiry.hasPassed(ticker.nanos()));
        return addresses.stream()
                .sorted(Comparator.comparing(expiries::containsKey))
                .toList();
    }
}
