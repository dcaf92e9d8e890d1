package io.incumbent.client;

import java.net.ProtocolException;
import java.time.Duration;
import java.util.Arrays;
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
