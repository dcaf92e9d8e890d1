package io.incumbent.webhook.transfer;

import static io.incumbent.webhook.transfer.TransferSize.FULL;
import static io.incumbent.webhook.transfer.TransferSize.MIN;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TransferSizeTest {

    private final TransferSize size = new TransferSize(ofSeconds(2));

    @Test
    void busyServerDoesNotReduceSize() {
        size.recordSuccess(10_000, ofSeconds(3));
        size.recordSuccess(0, ofSeconds(60));

        assertThat(size.bytes()).isEqualTo(FULL);
    }

    @Test
    void slowUploadReducesSizeToAboveFull() {
        var uploads = TransferSize.ofUploads(ofSeconds(2));
        uploads.recordSuccess(24_000_000, ofSeconds(2));
        assertThat(uploads.bytes()).isGreaterThan(64 * 1024 * 1024);

        uploads.recordSuccess(24_000_000, ofSeconds(3));
        assertThat(uploads.bytes()).isEqualTo(8_000_000);
    }

    @Test
    void concurrentTimeoutsCountOnce() {
        size.recordTimeout(FULL);

        assertThat(size.recordTimeout(FULL)).isEqualTo(FULL / 4);
    }

    @Test
    void growsOnlyAsFarAsMeasuredRateAllows() {
        size.recordSuccess(500_000, ofSeconds(10));
        assertThat(size.bytes()).isEqualTo(50_000);

        size.recordSuccess(50_000, ofMillis(1_500));
        size.recordSuccess(5_000, ofMillis(1));
        assertThat(size.bytes()).isEqualTo(50_000);

        size.recordSuccess(50_000, ofMillis(500));
        assertThat(size.bytes()).isEqualTo(100_000);
    }

    @Test
    void recoversFromSmallestSizeWithinFourTransfers() {
        assertThat(size.recordTimeout(1)).isEqualTo(MIN);

        for (int i = 0; i < 4; i++) {
            size.recordSuccess(size.bytes(), ofMillis(100));
        }

        assertThat(size.bytes()).isEqualTo(FULL);
    }
}
