package io.incumbent.client;

import java.net.ProtocolException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/** A line from the instance. Field 0 is its name, and fields that nobody reads are ignored. */
record Message(String line) {

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    boolean is(String name) {
        return line.equals(name) || line.startsWith(name + " ");
    }

    String text(int index) throws ProtocolException {
        var fields = line.split(" ", -1);
        if (index >= fields.length || fields[index].isEmpty()) {
            throw unexpected();
        }
        return fields[index];
    }

    /** Returns whether any field from the index on has this value. */
    boolean hasField(int fromIndex, String value) {
        return Arrays.asList(line.split(" ", -1)).lastIndexOf(value) >= fromIndex;
    }

    /** Returns the decoded value of the first field from the index on that has the form {@code name=value}. */
    Optional<String> value(int fromIndex, String name) {
        var prefix = name.concat("=");
        var fields = line.split(" ", -1);
        for (int i = fromIndex; i < fields.length; i++) {
            if (fields[i].startsWith(prefix)) {
                return Optional.of(URLDecoder.decode(fields[i].substring(prefix.length()), StandardCharsets.UTF_8));
            }
        }
        return Optional.empty();
    }

    long number(int index) throws ProtocolException {
        var field = text(index);
        if (!NUMBER.matcher(field).matches()) {
            throw unexpected();
        }
        return Long.parseLong(field);
    }

    Duration duration(int index) throws ProtocolException {
        return Duration.ofMillis(number(index));
    }

    ProtocolException unexpected() {
        return new ProtocolException(
                (is("ERROR") ? "the instance rejected the session: " : "unexpected line from the instance: ") + line);
    }
}
