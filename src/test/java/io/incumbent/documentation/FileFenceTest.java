package io.incumbent.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the script in {@code docs/concepts/fencing.md} that uses a fencing token to replace a file. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "The script uses flock")
class FileFenceTest {

    /**
     * A stub for {@code sync} that logs the current file contents. This shows what would survive a power failure right
     * after each call.
     */
    private static final String SYNC_STUB = """
            #!/bin/sh
            echo "$* term=$(cat state.term) state=$(cat state)" >>synced
            """;

    @TempDir
    private Path directory;

    @Test
    void replacesFileAtomicallyAndRejectsStaleTerm() throws Exception {
        var sync = Files.writeString(directory.resolve("sync"), SYNC_STUB);
        assertThat(sync.toFile().setExecutable(true)).isTrue();
        write("state", "old");
        write("state.term", "6");

        assertThat(runReplaceScript("7", "new")).isZero();
        assertThat(runReplaceScript("6", "late")).isEqualTo(1);

        assertThat(Files.readAllLines(directory.resolve("synced")))
                .containsExactly("state.term.new next term=6 state=old", ". term=7 state=old");
        assertThat(directory.resolve("state")).hasContent("new");
    }

    private int runReplaceScript(String term, String content) throws IOException, InterruptedException {
        write("next", content);
        var script = Document.read(Path.of("docs/concepts/fencing.md"))
                .blocks("bash")
                .filter(block -> block.contains("state.term"))
                .findFirst();
        var bash = new ProcessBuilder("bash", "-c", script.orElseThrow(), "replace", term, "next")
                .directory(directory.toFile())
                .inheritIO();
        bash.environment().merge("PATH", directory + ":", (path, first) -> first + path);
        return bash.start().waitFor();
    }

    private void write(String name, String content) throws IOException {
        Files.writeString(directory.resolve(name), content + "\n");
    }
}
