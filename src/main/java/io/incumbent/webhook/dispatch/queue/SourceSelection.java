package io.incumbent.webhook.dispatch.queue;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Selects the sources whose signals are claimed.
 *
 * @param inverted whether to select all sources except the named ones
 */
public record SourceSelection(List<String> names, boolean inverted) {

    public static final SourceSelection ALL = except(List.of());

    public static SourceSelection of(Collection<String> names) {
        return new SourceSelection(names.stream().distinct().sorted().toList(), false);
    }

    public static SourceSelection except(Collection<String> names) {
        return new SourceSelection(names.stream().distinct().sorted().toList(), true);
    }

    public boolean contains(String source) {
        return names.contains(source) != inverted;
    }

    /** Returns this selection without the given sources. */
    public SourceSelection without(Collection<String> excluded) {
        if (excluded.isEmpty()) {
            return this;
        }
        return inverted
                ? except(Stream.concat(names.stream(), excluded.stream()).toList())
                : of(names.stream().filter(name -> !excluded.contains(name)).toList());
    }
}
