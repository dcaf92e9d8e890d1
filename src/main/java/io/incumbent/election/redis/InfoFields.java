package io.incumbent.election.redis;

import java.util.Optional;

/** Parses the output of the Redis command {@code INFO}. */
public final class InfoFields {

    private InfoFields() {}

    public static Optional<String> parseField(String info, String name) {
        return info.lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst();
    }
}
