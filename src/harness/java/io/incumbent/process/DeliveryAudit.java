package io.incumbent.process;

import io.incumbent.process.FaultInjector.Resumption;
import io.incumbent.process.ReceivedRequests.DeliveryRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Compares the responses that senders received with the requests that the target saw, and reports violations. */
public final class DeliveryAudit {

    /**
     * The grace period for requests with a stale term, measured from when a resumed process first responds.
     *
     * <p>A process can be frozen after it checks its deadline but before it sends the request. It then sends the
     * request as soon as it resumes. The sender cannot prevent this, so each request carries the term as a fencing
     * token.
     */
    private static final Duration RESUME_TOLERANCE = Duration.ofMillis(250);

    private final Map<Integer, SendLog> sendLogs;
    private final ReceivedRequests target;
    private final List<Resumption> resumptions;
    private final List<String> violations = new ArrayList<>();
    private int lostCount;
    private int duplicatedCount;
    private int lateCount;

    public DeliveryAudit(Map<Integer, SendLog> sendLogs, ReceivedRequests target, List<Resumption> resumptions) {
        this.sendLogs = sendLogs;
        this.target = target;
        this.resumptions = resumptions;
    }

    /**
     * Checks that every stored signal took effect exactly once.
     *
     * @param recovered whether the target has stopped rejecting signals permanently
     */
    public void checkEffects(boolean recovered) {
        sendLogs.forEach((number, sendLog) -> {
            int effectCount = target.effectCounts().getOrDefault(number, 0);
            if (effectCount == 0
                    && sendLog.isStored()
                    && (recovered || !UnreliableTarget.isPermanentlyRejected(number))) {
                lostCount++;
                violations.add("lost: %d, returned IDs %s".formatted(number, sendLog.ids));
            }
            if (effectCount > 1) {
                duplicatedCount++;
                violations.add("doubled: %d took effect %d times, IDs %s".formatted(number, effectCount, sendLog.ids));
            }
            if (effectCount > 0 && sendLog.isRejected()) {
                violations.add("processed though refused on every attempt: " + number);
            }
            if (sendLog.ids.size() > 1 || sendLog.accepted.get() > 1) {
                violations.add(
                        "%d has IDs %s, accepted %d times".formatted(number, sendLog.ids, sendLog.accepted.get()));
            }
        });
    }

    /** Checks the terms, attempt numbers and idempotency keys of the requests that the target received. */
    public void checkRequests() {
        var attempts = new HashMap<String, List<DeliveryRequest>>();
        var highestTermRequests = new HashMap<String, DeliveryRequest>();
        var keysByNumber = new HashMap<Integer, Set<String>>();
        for (var request : target.requests()) {
            var previous = highestTermRequests.get(request.signal());
            if (previous != null && request.term() < previous.term()) {
                checkStaleTerm(previous, request);
            }
            if (previous == null || request.term() > previous.term()) {
                highestTermRequests.put(request.signal(), request);
            }
            var sameAttempt =
                    attempts.computeIfAbsent(request.signal() + " " + request.attempt(), _ -> new ArrayList<>());
            sameAttempt.add(request);
            if (sameAttempt.size() > 2
                    || (sameAttempt.size() == 2 && !target.wasDisconnected(sameAttempt.getFirst()))) {
                violations.add("an attempt was made twice despite a response, or three times: " + sameAttempt);
            }
            keysByNumber.computeIfAbsent(request.number(), _ -> new HashSet<>()).add(request.signal());
        }
        keysByNumber.forEach((number, signals) -> {
            var sendLog = sendLog(number);
            if (signals.size() > 1 || (sendLog.isStored() && !sendLog.ids.equals(signals))) {
                violations.add("%d has IDs %s but was delivered as %s".formatted(number, sendLog.ids, signals));
            }
        });
        violations.addAll(target.orderingViolations());
    }

    private void checkStaleTerm(DeliveryRequest previous, DeliveryRequest request) {
        boolean justResumed = resumptions.stream()
                .anyMatch(resumption -> resumption.term() == request.term()
                        && request.receivedAt() - resumption.resumedAt() >= 0
                        && request.receivedAt() - resumption.respondedAt() < RESUME_TOLERANCE.toNanos());
        if (justResumed) {
            lateCount++;
        } else {
            violations.add("the term shrank: %s after %s".formatted(request, previous));
        }
    }

    /**
     * Checks per-customer ordering: if one signal was stored before another was sent, it must also take effect first.
     */
    public void checkOrdering(Set<Integer> exempt) {
        var byCustomer = new TreeMap<String, List<Integer>>();
        sendLogs.keySet().stream()
                .filter(number -> !exempt.contains(number) && sendLog(number).isStored())
                .forEach(number -> byCustomer
                        .computeIfAbsent(new PlannedSignal(number, false).customer(), _ -> new ArrayList<>())
                        .add(number));
        byCustomer.forEach((customer, numbers) -> {
            for (var earlier : numbers) {
                for (var later : numbers) {
                    if (sendLog(earlier).wasStoredBefore(sendLog(later))
                            && processingOrder(earlier) > processingOrder(later)) {
                        violations.add("out of order: %s, %d before %d".formatted(customer, later, earlier));
                    }
                }
            }
        });
    }

    private SendLog sendLog(int number) {
        return sendLogs.getOrDefault(number, new SendLog());
    }

    private long processingOrder(int number) {
        var id = sendLog(number).ids.iterator().next();
        return target.processingOrder(id);
    }

    public void addViolations(List<String> errors) {
        violations.addAll(errors);
    }

    public List<String> violations() {
        return violations;
    }

    public int lostCount() {
        return lostCount;
    }

    public int duplicatedCount() {
        return duplicatedCount;
    }

    /** Returns the number of requests with a stale term that a process sent immediately after it resumed. */
    public int toleratedStaleTermCount() {
        return lateCount;
    }
}
