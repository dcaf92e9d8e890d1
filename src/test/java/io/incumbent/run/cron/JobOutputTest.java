package io.incumbent.run.cron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobOutputTest {

    private final List<String> log = new ArrayList<>();
    private final JobOutput output = new JobOutput(log::add, () -> 0);

    private void read(String text) {
        output.readFrom(new ByteArrayInputStream(text.getBytes(UTF_8)));
    }

    @Test
    void logsEveryLineIncludingAnUnfinishedOne() {
        read("one\n\ntwo");

        assertThat(log).containsExactly("one", "", "two");
        assertThat(output.tail()).asString(UTF_8).isEqualTo("one\n\ntwo");
    }

    @Test
    void floodKeepsItsEndAndIsLimitedInTheLog() {
        var text = IntStream.range(0, 100_000).mapToObj(i -> i + "\n").collect(joining());

        read(text);

        assertThat(output.totalBytes()).isEqualTo(text.length());
        assertThat(output.tail()).asString(UTF_8).isEqualTo(text.substring(text.length() - JobOutput.STORED_BYTES));
        assertThat(log).hasSize(JobOutput.LOG_BURST_LINES + 1).endsWith("[99000 lines are left out of the log]");
    }

    @Test
    void longLineIsSplitBetweenCharacters() {
        var text = "€".repeat(20_000);

        read(text);

        assertThat(log).hasSizeGreaterThan(20);
        assertThat(String.join("", log)).isEqualTo(text);
    }
}
