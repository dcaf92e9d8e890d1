package io.incumbent.webhook.dispatch.queue;

import java.util.List;

/** The contents of {@code delivery_pauses} for one group. */
record PausedSources(List<String> names) {

    /** The name that stands for all sources. */
    static final String ALL = "";

    static final PausedSources NONE = new PausedSources(List.of());

    /** Returns the part of the selection that is not paused. */
    SourceSelection removeFrom(SourceSelection selection) {
        return names.contains(ALL) ? SourceSelection.of(List.of()) : selection.without(names);
    }
}
