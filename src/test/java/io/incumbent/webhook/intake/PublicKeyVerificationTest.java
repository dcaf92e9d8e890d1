package io.incumbent.webhook.intake;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import java.security.KeyPairGenerator;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that forged public-key signatures can neither occupy the event loop nor crowd out other sources. */
@Timeout(60)
@NeedsServers
class PublicKeyVerificationTest {

    private static final int MAX_WAITING = 400;

    @Test
    void verifiesOnOtherThreadsWithBoundedQueue() throws Exception {
        var caller = Thread.currentThread();
        Set<Thread> verifyingThreads = ConcurrentHashMap.newKeySet();
        var resume = new CompletableFuture<Boolean>();
        // Verification reads the clock to check the signed timestamp.
        InstantSource blockingClock = () -> {
            verifyingThreads.add(Thread.currentThread());
            if (!Thread.currentThread().equals(caller)) {
                resume.join();
            }
            return SignalRequests.SIGNED_AT;
        };
        var sources = Map.of("default.scheme", "discord", "default.secret", newPublicKey(), "open.scheme", "none");

        try (var leader = FencedTestLeadership.at(LeadershipStoreFixture.create().url, "a")) {
            leader.acquireLeadership();
            var fixture =
                    IntakeFixture.ofSources(leader, Map.of("max-waiting", "" + MAX_WAITING), sources, blockingClock);
            List<CompletableFuture<IntakeResult>> flood;
            try {
                flood = Stream.generate(() -> fixture.submit(forgedRequest()).toCompletableFuture())
                        .limit(MAX_WAITING)
                        .toList();

                assertThat(flood.getLast()).isCompletedWithValue(new IntakeResult.Overloaded());
                // Retry, because the first write can time out on a busy machine.
                await().pollInSameThread()
                        .untilAsserted(() -> assertThat(fixture.submit(SignalRequests.withSources(List.of("open")))
                                        .toCompletableFuture()
                                        .get())
                                .isInstanceOfAny(IntakeResult.Accepted.class, IntakeResult.Duplicate.class));
            } finally {
                resume.complete(true);
            }

            // A request that was blocked for too long times out before its signature is checked.
            assertThat(flood.getFirst().get())
                    .isInstanceOfAny(InvalidRequest.Unauthenticated.class, IntakeResult.Unavailable.class);
            assertThat(verifyingThreads).isNotEmpty().doesNotContain(caller);
        }
    }

    private static String newPublicKey() throws Exception {
        var encoded = KeyPairGenerator.getInstance("Ed25519")
                .generateKeyPair()
                .getPublic()
                .getEncoded();
        return HexFormat.of().formatHex(encoded, encoded.length - 32, encoded.length);
    }

    private static IntakeRequest forgedRequest() {
        return SignalRequests.of(
                "{\"type\": 1}".getBytes(UTF_8),
                Map.of(
                        "X-Signature-Ed25519", List.of("01".repeat(64)),
                        "X-Signature-Timestamp", List.of("" + SignalRequests.SIGNED_AT.getEpochSecond())));
    }
}
