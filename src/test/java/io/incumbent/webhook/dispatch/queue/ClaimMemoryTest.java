package io.incumbent.webhook.dispatch.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClaimMemoryTest {

    private final ClaimMemory undivided = new ClaimMemory(1000);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largestBodiesOfManyTargetsWaitForEachOther(boolean wasClaimed) {
        var first = undivided.partition(3);
        var third = undivided.partition(3);
        var reservation = first.reserveBody(1000).orElseThrow();
        assertThat(undivided.partition(3).reserveBody(1000)).isPresent();
        var released = third.nextRelease();

        assertThat(third.reserveBody(1000)).isEmpty();
        assertThat(third.reserveBody(100)).isPresent();

        List<ClaimedSignal> claimed =
                wasClaimed ? List.of(TestDelivery.signal("shop", 1, "1".repeat(1000))) : List.of();
        first.commit(reservation, claimed);
        first.release(claimed);
        assertThat(released).isDone();
        assertThat(third.reserveBody(1000)).isPresent();
    }
}
