package io.incumbent.election.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.quarkus.runtime.annotations.RegisterForReflection;
import org.jspecify.annotations.Nullable;

/** An item of {@code GET /leadership/history}: the stored entry and, for a gap that is not idle, the outage. */
@RegisterForReflection
public record HistoryEntry(
        @JsonUnwrapped Entry entry,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Outage outage) {}
