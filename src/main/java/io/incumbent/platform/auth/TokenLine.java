package io.incumbent.platform.auth;

import io.incumbent.platform.config.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A line of a token file. The token on it may be invalid. */
public record TokenLine(int number, String token) {

    /** Reads a file with one token per line, skipping blank lines and lines that start with {@code #}. */
    public static List<TokenLine> readAll(Path file) throws IOException {
        var lines = TextFile.read(file).lines().map(String::strip).toList();
        return IntStream.range(0, lines.size())
                .mapToObj(i -> new TokenLine(i + 1, lines.get(i)))
                .filter(line -> !line.token().isEmpty() && !line.token().startsWith("#"))
                .toList();
    }

    /** Returns the line number and the reason if the token is invalid, without revealing the token. */
    public Optional<String> problem() {
        return BearerTokens.VALID_TOKEN.matcher(token).matches()
                ? Optional.empty()
                : Optional.of("line " + number + " " + reason());
    }

    private String reason() {
        if (token.contains(" ") || token.contains("\t")) {
            return "contains whitespace (put each token and each comment on its own line)";
        }
        return token.chars()
                .filter(character -> character < '!' || character > '~')
                .mapToObj("contains the character U+%04X, which is not printable ASCII"::formatted)
                .findFirst()
                .orElse("is shorter than 16 characters");
    }

    @Override
    public String toString() {
        return "line " + number;
    }
}
