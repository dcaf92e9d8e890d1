package io.incumbent.webhook.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SmallerPartsTest {

    private final AtomicLong nanos = new AtomicLong();
    private final List<Integer> items = IntStream.range(0, 100).boxed().toList();

    @Test
    void writesEachItemOnceAndInOrder() throws SQLException {
        var written = new ArrayList<Integer>();

        SmallerParts.write(items, nanos::get, part -> {
            if (part.size() > 10) {
                throw failAfter(2_000, "08006");
            }
            written.addAll(part);
        });

        assertThat(written).isEqualTo(items);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # state, milliseconds, attempts
            25P04,   2000,         4
            57P01,   2000,         4
            08006,   10,           1
            08001,   2000,         1
            55P03,   2000,         1
            """)
    void repeatsOnlyWhatRanOutOfTime(String state, int millis, int expectedAttempts) {
        var attempts = new AtomicLong();

        assertThatThrownBy(() -> SmallerParts.write(items, nanos::get, _ -> {
                    attempts.incrementAndGet();
                    throw failAfter(millis, state);
                }))
                .isInstanceOf(SQLException.class);

        assertThat(attempts).hasValue(expectedAttempts);
    }

    private SQLException failAfter(int millis, String state) {
        nanos.addAndGet(Duration.ofMillis(millis).toNanos());
        return new SQLException("failed", state);
    }
}
