package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Checks the released exit codes that can be produced without a running instance. The process tests cover the rest,
 * including the exit codes of {@code migrate}.
 */
@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class ReleasedExitCodesTest {

    @Test
    void exitCodesAreBackwardCompatible() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/test/resources/released/commands.txt")))
                .filteredOn(line -> !line.equals("status=2")) // Without options, this used to be a usage error.
                .allSatisfy(line -> {
                    var command = line.substring(0, line.indexOf('='));
                    var action = TestCli.capture(command.split(" ", -1)).action();

                    assertThat(command + "=" + (action instanceof Action.Exit(int code) ? code : ""))
                            .isEqualTo(line);
                });
    }
}
