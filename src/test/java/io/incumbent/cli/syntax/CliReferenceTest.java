package io.incumbent.cli.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.Document;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CliReferenceTest {

    @Test
    void pageMatchesTheHelpText() throws IOException {
        var generated = new Document(CliReference.PAGE, CliReference.generate());

        assertThat(Document.read(CliReference.PAGE).text())
                .as("Run make generate")
                .isEqualTo(generated.text());
    }

    @Test
    void pageListsEveryExitCode() {
        var codes = Stream.of(Command.values()).flatMap(command -> ExitCode.meanings(command).keySet().stream());

        assertThat(codes)
                .allSatisfy(code -> assertThat(Document.read(CliReference.PAGE).text())
                        .containsPattern("(?m)^\\| [\\d, ]*\\b%d\\b".formatted(code)));
    }
}
