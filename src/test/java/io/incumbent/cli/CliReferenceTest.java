package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CliReferenceTest {

    @Test
    void pageMatchesTheHelpText() throws IOException {
        assertThat(CliReference.PAGE).as("Run make cli-docs").hasContent(CliReference.generate());
    }

    @Test
    void pageListsEveryExitCode() throws IOException {
        var codes = Stream.of(Command.values()).flatMap(command -> command.exitCodes().keySet().stream());

        assertThat(codes).allSatisfy(code -> assertThat(Files.readString(CliReference.PAGE))
                .containsPattern("(?m)^\\| [\\d, ]*\\b%d\\b".formatted(code)));
    }
}
