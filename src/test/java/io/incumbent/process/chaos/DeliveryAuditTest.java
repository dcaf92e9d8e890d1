package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.DeliveryAudit;
import io.incumbent.process.FaultInjector.Resumption;
import io.incumbent.process.ReceivedRequests;
import io.incumbent.process.SendLog;
import io.incumbent.stores.NeedsProcesses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Verifies that {@link DeliveryAudit} detects each kind of violation. */
@NeedsProcesses
class DeliveryAuditTest {

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final Map<Integer, SendLog> sendLogs = SendLog.empty();
    private final FakeTarget target =
            new FakeTarget(new ArrayList<>(), new HashSet<>(), new HashMap<>(), new ArrayList<>(), new ArrayList<>());
    private final List<Resumption> resumptions = new ArrayList<>();

    private record FakeTarget(
            List<DeliveryRequest> requests,
            Set<DeliveryRequest> unanswered,
            Map<Integer, Integer> effectCounts,
            List<String> processed,
            List<String> orderingViolations)
            implements ReceivedRequests {

        void receive(int number, String signal, long term, int attempt, long at) {
            requests.add(new DeliveryRequest(number, signal, term, attempt, requests.size(), at));
        }

        void process(int number, String signal) {
            effectCounts.merge(number, 1, Integer::sum);
            processed.add(signal);
        }

        @Override
        public boolean wasDisconnected(DeliveryRequest request) {
            return unanswered.contains(request);
        }

        @Override
        public long processingOrder(String signal) {
            return processed.indexOf(signal) + 1L;
        }
    }

    @Test
    void acceptsSignalProcessedExactlyOnce() {
        recordAccepted(1, "a", 1, 2);
        target.receive(1, "a", 7, 1, 0);
        target.receive(1, "a", 8, 2, 1);
        target.process(1, "a");

        assertThat(violations()).isEmpty();
    }

    @Test
    void detectsLostSignal() {
        recordAccepted(1, "a", 1, 2);

        assertThat(violations()).singleElement().asString().startsWith("lost: 1");
    }

    @Test
    void detectsDuplicateEffect() {
        recordAccepted(1, "a", 1, 2);
        target.receive(1, "a", 7, 1, 0);
        target.receive(1, "b", 7, 1, 1);
        target.process(1, "a");
        target.process(1, "b");

        assertThat(violations()).hasSize(2).first().asString().startsWith("doubled: 1");
    }

    @Test
    void detectsTwoIdsForOneKey() {
        recordAccepted(1, "a", 1, 2);
        recordAccepted(1, "b", 1, 2);
        target.process(1, "a");

        assertThat(violations()).singleElement().asString().contains("accepted 2 times");
    }

    @Test
    void detectsSignalProcessedDespiteRejection() {
        var sendLog = sendLogs.computeIfAbsent(1, _ -> new SendLog());
        sendLog.rejected.incrementAndGet();
        target.process(1, "a");
        assertThat(violations()).singleElement().asString().startsWith("processed though refused");
    }

    @Test
    void allowsStaleTermOnlyRightAfterLeaderResumes() {
        recordAccepted(1, "a", 1, 2);
        target.process(1, "a");
        target.receive(1, "a", 8, 2, 10 * NANOS_PER_SECOND);
        target.receive(1, "a", 7, 1, 10 * NANOS_PER_SECOND + NANOS_PER_SECOND / 10);
        assertThat(violations()).singleElement().asString().startsWith("the term shrank");

        resumptions.add(new Resumption(6, 10 * NANOS_PER_SECOND, 10 * NANOS_PER_SECOND));
        assertThat(violations()).as("a different leader resumed").hasSize(1);
        resumptions.add(new Resumption(7, 9 * NANOS_PER_SECOND, 9 * NANOS_PER_SECOND));
        assertThat(violations()).as("the sender resumed too long ago").hasSize(1);
        resumptions.add(new Resumption(7, 9 * NANOS_PER_SECOND, 10 * NANOS_PER_SECOND));
        assertThat(violations()).as("the sender was slow to resume").isEmpty();
    }

    @Test
    void detectsRepeatedAttempt() {
        recordAccepted(1, "a", 1, 2);
        target.process(1, "a");
        target.receive(1, "a", 7, 1, 0);
        target.receive(1, "a", 7, 1, 1);

        assertThat(violations()).singleElement().asString().startsWith("an attempt was made twice");

        target.unanswered.add(target.requests.getFirst());
        assertThat(violations()).as("the first request received no response").isEmpty();
        target.receive(1, "a", 7, 1, 2);
        assertThat(violations()).singleElement().asString().contains("three times");
    }

    @Test
    void detectsReorderingOnlyForSequentiallySentSignals() {
        recordAccepted(1, "a", 1, 2);
        recordAccepted(51, "b", 3, 4);
        target.process(51, "b");
        target.process(1, "a");
        assertThat(orderViolations()).singleElement().asString().startsWith("out of order: c-1, 51 before 1");

        sendLogs.clear();
        recordAccepted(1, "a", 1, 3);
        recordAccepted(51, "b", 2, 4);
        assertThat(orderViolations()).as("the signals were sent concurrently").isEmpty();
    }

    private void recordAccepted(int number, String id, long sentAt, long respondedAt) {
        var sendLog = sendLogs.computeIfAbsent(number, _ -> new SendLog());
        sendLog.recordSent(sentAt);
        sendLog.accepted.incrementAndGet();
        sendLog.recordStored(id, respondedAt);
    }

    private List<String> violations() {
        var audit = new DeliveryAudit(sendLogs, target, resumptions);
        audit.checkEffects(true);
        audit.checkRequests();
        return audit.violations();
    }

    private List<String> orderViolations() {
        var audit = new DeliveryAudit(sendLogs, target, resumptions);
        audit.checkOrdering(Set.of());
        return audit.violations();
    }
}
