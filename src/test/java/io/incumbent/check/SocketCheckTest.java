package io.incumbent.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketCheckTest {

    @Test
    void reportsAMissingDirectoryAndCreatesNothing(@TempDir Path directory) throws IOException {
        var results = new ArrayList<Result>();

        new SocketCheck(directory.resolve("s")).run(results::add);
        new SocketCheck(directory.resolve("missing/s")).run(results::add);

        assertThat(results).extracting(Result::status).containsExactly(Result.Status.OK, Result.Status.FAILED);
        assertThat(results.getLast().message()).contains("the directory does not exist");
        assertThat(directory).isEmptyDirectory();
    }
}
