package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.SourceSelection.except;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.signal.SignalBody;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SourceRotationTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final SourceRotation rotation = new SourceRotation(SourceSelection.ALL, 0);

    @Test
    void roundServesEachSourceOnceAndEndsWithPartialTurn() {
        rotation.recordClaim(List.of(oldSignal("a")), 1);
        assertThat(rotation.nextTurn(SECOND)).contains(except(List.of("a")));

        rotation.recordTurn(List.of(oldSignal("b")), 1);
        assertThat(rotation.nextTurn(SECOND)).as("right after a turn").isEmpty();
        assertThat(rotation.nextTurn(2 * SECOND)).contains(except(List.of("a", "b")));

        rotation.recordTurn(List.of(oldSignal("c")), 2);
        assertThat(rotation.nextTurn(3 * SECOND)).isEmpty();
    }

    @Test
    void roundEndsAfterOneHundredSources() {
        IntStream.range(0, 100).forEach(i -> rotation.recordClaim(List.of(oldSignal("source-" + i)), 1));
        assertThat(rotation.nextTurn(SECOND)).isPresent();

        rotation.recordTurn(List.of(oldSignal("another")), 1);
        assertThat(rotation.nextTurn(2 * SECOND)).isEmpty();
    }

    private static ClaimedSignal oldSignal(String source) {
        var age = Duration.ofMinutes(1);
        return new ClaimedSignal(
                new ClaimHandle(UUID.randomUUID(), "owner", 1),
                0,
                source,
                "key",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                new SignalBody(new byte[0]),
                Instant.EPOCH,
                age,
                age,
                Optional.empty());
    }
}
