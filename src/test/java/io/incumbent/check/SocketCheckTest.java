package io.incumbent.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketCheckTest {

    @Test
    void reportsAMissingDirectoryAndCreatesNothing(@TempDir Path directory) throws Exception {
        var results = new ArrayList<Result>();

        LocalChecks.socket(directory.resolve("s")).run(results::add);
        LocalChecks.socket(directory.resolve("missing/s")).run(results::add);

        assertThat(results).extracting(Result::status).containsExactly(Result.Status.OK, Result.Status.FAILED);
        assertThat(results.getLast().message()).contains("the directory does not exist");
        assertThat(directory).isEmptyDirectory();
    }
}
