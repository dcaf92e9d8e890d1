package io.incumbent.cli.client;

import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.auth.TokenLine;
import io.incumbent.platform.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the token that a command sends to an instance. */
final class TokenFile {

    private TokenFile() {}

    /** Without {@code --token-file}, uses the local instance's token file if that is readable, as it is in the pod. */
    static Optional<String> read(Invocation invocation) {
        var specified = invocation.option(Options.TOKEN_FILE, Path.class);
        if (specified.isPresent()) {
            return Optional.of(requireFirstToken(invocation, specified.get()));
        }
        // Like a running instance, skip the invalid lines in the instance's own file.
        return LocalInstance.setting("incumbent.access.operators-file")
                .map(Path::of)
                .filter(Files::isReadable)
                .flatMap(file -> readLines(invocation, file).stream()
                        .filter(line -> line.problem().isEmpty())
                        .findFirst())
                .map(TokenLine::token);
    }

    private static String requireFirstToken(Invocation invocation, Path file) {
        var lines = readLines(invocation, file);
        var problem = lines.isEmpty()
                ? Optional.of("the file contains no tokens")
                : lines.getFirst().problem();
        if (problem.isPresent()) {
            throw unreadable(invocation, file, problem.get());
        }
        return lines.getFirst().token();
    }

    private static List<TokenLine> readLines(Invocation invocation, Path file) {
        try {
            return TokenLine.readAll(file);
        } catch (IOException e) {
            throw unreadable(invocation, file, TextFile.describe(e));
        }
    }

    private static RuntimeException unreadable(Invocation invocation, Path file, String problem) {
        return invocation.usageError("Cannot read the token file %s (%s)".formatted(file, problem));
    }
}
