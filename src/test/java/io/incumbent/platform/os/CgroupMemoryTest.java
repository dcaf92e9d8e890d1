package io.incumbent.platform.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupMemoryTest {

    @Test
    void returnsLowestLimitOfGroupAndItsAncestors(@TempDir Path root) throws IOException {
        var membership = root.resolve("membership");
        assertThat(CgroupMemory.limit(membership, root)).isEmpty();

        Files.writeString(membership, "1:cpu:/\n0::/slice/unit\n");
        Files.writeString(Files.createDirectories(root.resolve("slice/unit")).resolve("memory.max"), "max\n");
        assertThat(CgroupMemory.limit(membership, root)).isEmpty();

        Files.writeString(root.resolve("slice/memory.max"), "100\n");
        Files.writeString(root.resolve("memory.max"), "200\n");
        assertThat(CgroupMemory.limit(membership, root)).hasValue(100);

        Files.writeString(membership, "0::/\n");
        assertThat(CgroupMemory.limit(membership, root)).hasValue(200);
    }
}
