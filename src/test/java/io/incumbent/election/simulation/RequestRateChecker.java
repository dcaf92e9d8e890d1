package io.incumbent.election.simulation;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.StoreCalls.Target;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Detects busy loops by limiting an instance to ten requests per second for each store. Term verification requests have
 * their own limit, and so do requests for a lease in PostgreSQL.
 *
 * <p>The limit doubles after a notification, a stop request or the end of a promise, because each of them starts an
 * election on top of the scheduled requests. Runs with operator commands allow ten more requests, because two commands
 * can be issued at once.
 *
 * <p>A standby's tests of its access to a store have a limit of their own, which is one per renew interval.
 */
final class RequestRateChecker {

    private static final long NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();
    private static final int MAX_REQUESTS_PER_SECOND = 10;
    private static final int MAX_REQUESTS_AFTER_NOTIFICATION = 20;

    private final Supplier<String> instanceId;
    private final VirtualTimeScheduler scheduler;
    private final int operatorAllowance;
    private final Map<Target, Deque<Request>> requests = new EnumMap<>(Target.class);
    private final Map<Target, Deadline> nextAccessTest = new EnumMap<>(Target.class);
    private long notifiedAt = -2 * NANOS_PER_SECOND;

    private record Request(CallKind target, long at) {}

    RequestRateChecker(Supplier<String> instanceId, VirtualTimeScheduler scheduler, boolean hasOperators) {
        this.operatorAllowance = hasOperators ? MAX_REQUESTS_PER_SECOND : 0;
        this.instanceId = instanceId;
        this.scheduler = scheduler;
        for (var store : Target.values()) {
            requests.put(store, new ArrayDeque<>());
        }
    }

    void onNotification() {
        notifiedAt = scheduler.now();
    }

    /** Returns the number of requests sent to the store in the last second. */
    long countInLastSecond(Target store) {
        return requireNonNull(requests.get(store)).stream()
                .filter(request -> request.at() > scheduler.now() - NANOS_PER_SECOND)
                .count();
    }

    /** @param now the time on the instance's clock, which schedules these tests */
    void recordAccessTest(Target store, Duration renewInterval, long now) {
        var earliest = nextAccessTest.put(store, Deadline.after(renewInterval, now));
        if (earliest != null && !earliest.hasPassed(now)) {
            throw new InvariantViolation(
                    Invariant.P6_NO_BUSY_LOOP, instanceId.get() + " tested " + store + " twice in a renew interval");
        }
    }

    void recordRequest(CallKind callKind, Supplier<String> role) {
        long now = scheduler.now();
        var recent = requireNonNull(requests.get(callKind.target()));
        recent.addLast(new Request(callKind, now));
        while (recent.getFirst().at() <= now - NANOS_PER_SECOND) {
            recent.removeFirst();
        }
        // The higher limit applies for two seconds, because a one-second burst stays in the sliding window for another
        // second.
        int limit = now - notifiedAt < 2 * NANOS_PER_SECOND ? MAX_REQUESTS_AFTER_NOTIFICATION : MAX_REQUESTS_PER_SECOND;
        if (recent.size() > limit + operatorAllowance) {
            throw new InvariantViolation(
                    Invariant.P6_NO_BUSY_LOOP,
                    instanceId.get() + " sent " + recent.size() + " requests in one second: "
                            + recent.stream().map(Request::target).toList() + ", most recently as " + role.get());
        }
    }
}
