package io.incumbent.platform.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueuedStreamTest {

    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final PrintStream target = new PrintStream(written, false, UTF_8) {
        @Override
        public void write(byte[] bytes, int offset, int length) {
            unblocked.join();
            super.write(bytes, offset, length);
        }
    };

    @Test
    void keepsPrintedLinesInOrderWithLogRecords() {
        var queue = new OutputQueue("log", Duration.ofMinutes(1));
        var stream = new QueuedStream(target, queue, queue);

        queue.submit(() -> stream.writeBytes("first record\n".getBytes(UTF_8)));
        stream.println("notice \u00e4");
        queue.submit(() -> stream.writeBytes("second record\n".getBytes(UTF_8)));
        stream.print("unfinished line");
        stream.flush();
        unblocked.complete(null);
        queue.flush();

        assertThat(written.toString(UTF_8).lines())
                .containsExactly("first record", "notice \u00e4", "second record", "unfinished line");
    }

    /** If each line had its own time limit, the test would time out. */
    @Test
    void allWaitsShareOneTimeLimit() {
        var queue = new OutputQueue("log", Duration.ofMillis(200));
        var stream = new QueuedStream(target, queue, queue);
        var lines = IntStream.range(0, 1000).mapToObj(Integer::toString).toList();
        queue.makeSynchronous();

        lines.forEach(stream::println);

        assertThat(written.size()).isZero();
        unblocked.complete(null);
        await().untilAsserted(() -> assertThat(written.toString(UTF_8).lines()).containsExactlyElementsOf(lines));
    }

    /** The writer thread prints a stack trace if a log handler fails. */
    @Test
    void printingOnTheWriterThreadDoesNotBlockOtherThreads() {
        var queue = new OutputQueue("log", Duration.ofMinutes(1));
        var stream = new QueuedStream(target, queue, queue);
        var printed = new CompletableFuture<Void>();
        queue.submit(() -> {
            stream.println("stack trace");
            printed.complete(null);
        });
        printed.join();

        stream.println("notice");

        unblocked.complete(null);
        queue.flush();
        assertThat(written.toString(UTF_8).lines()).containsExactly("stack trace", "notice");
    }
}
