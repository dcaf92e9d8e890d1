package io.incumbent.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextTableTest {

    @Test
    void fitsTerminalWidthWithoutTruncatingIds() {
        var id = "my-release-incumbent-in-production-7d9f8b6c5d-x2x9k-1c9e04ab";

        var table = new TextTable("INSTANCE", "ROLE", "DETAIL").addRow(id, "a".repeat(50), "b".repeat(50));
        var lines = table.render(true).lines().toList();

        assertThat(lines).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(100));
        assertThat(lines.get(1)).startsWith(id + "  aaa").endsWith("…");
        assertThat(table.render(false)).as("in a pipe").contains("a".repeat(50), "b".repeat(50));
    }
}
