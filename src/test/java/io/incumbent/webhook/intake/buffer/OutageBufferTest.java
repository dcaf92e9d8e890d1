package io.incumbent.webhook.intake.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.intake.buffer.OutageBuffer.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OutageBufferTest {

    private final OutageBuffer<String> buffer = new OutageBuffer<>(100, () -> 0);

    @Test
    void fullBufferKeepsOldestEntriesUntilTheyAreRemoved() throws InterruptedException {
        var oldest = entry(60);
        buffer.offer(oldest);
        buffer.retain(oldest);

        assertThat(buffer.offer(entry(41))).isFalse();
        assertThat(buffer.nextBatch(10)).containsExactly(oldest);

        buffer.remove(oldest);
        buffer.retain(oldest); // The response can race with the removal.
        assertThat(buffer.retainedBytes()).isZero();
        assertThat(buffer.offer(entry(41))).isTrue();
    }

    @Test
    void capacityDoesNotLimitRequestsInProgress() {
        assertThat(buffer.offer(entry(101))).isTrue();
        assertThat(buffer.offer(entry(101))).isTrue();
    }

    @Test
    void copiesOfRetainedEntryTakeNoSpace() throws InterruptedException {
        var original = keyedEntry("digest");
        for (var entry : List.of(original, keyedEntry("digest"))) {
            assertThat(buffer.offer(entry)).isTrue();
            buffer.retain(entry);
        }

        assertThat(buffer.offer(keyedEntry("another digest"))).isFalse();
        assertThat(buffer.nextBatch(10)).containsExactly(original);
        buffer.remove(original);
        assertThat(buffer.isEmpty()).isTrue();
        assertThat(buffer.retainedBytes()).isZero();
    }

    private static Entry<String> keyedEntry(String digest) {
        return new Entry<>(UUID.randomUUID(), "source", "key", Optional.of(digest), false, 60, () -> Duration.ZERO, "");
    }

    private static Entry<String> entry(int bytes) {
        var id = UUID.randomUUID();
        return new Entry<>(id, "source", id.toString(), Optional.empty(), false, bytes, () -> Duration.ZERO, "");
    }
}
