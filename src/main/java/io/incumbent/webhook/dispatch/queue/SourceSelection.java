package io.incumbent.webhook.dispatch.queue;

import java.util.Collection;
import java.util.List;

/**
 * Selects the sources whose signals are claimed.
 *
 * @param inverted whether to select all sources except the named ones
 */
public record SourceSelection(List<String> names, boolean inverted) {

    /** All sources. */
    public static final SourceSelection ALL = except(List.of());

    public static SourceSelection of(Collection<String> names) {
        return new SourceSelection(names.stream().distinct().sorted().toList(), false);
    }

    public static SourceSelection except(Collection<String> names) {
        return new SourceSelection(names.stream().distinct().sorted().toList(), true);
    }
}
