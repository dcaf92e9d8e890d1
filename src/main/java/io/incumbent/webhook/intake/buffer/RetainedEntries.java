package io.incumbent.webhook.intake.buffer;

import io.incumbent.webhook.intake.buffer.OutageBuffer.Entry;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The entries of the {@link OutageBuffer} whose senders have received an error response. Only these count against its
 * capacity, because the others belong to open requests, which the intake already limits. The buffer's lock guards this
 * class.
 */
final class RetainedEntries {

    /** The fields that all copies of one signal share. */
    private record Content(String source, String key, String digest) {

        /** Returns empty for an entry that never counts as a copy. */
        static Optional<Content> of(Entry<?> entry) {
            return entry.digest().map(digest -> new Content(entry.source(), entry.key(), digest));
        }
    }

    private final long capacityBytes;
    private final Set<UUID> ids = new HashSet<>();
    private final Set<Content> contents = new HashSet<>();
    private long bytes;

    RetainedEntries(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    /** There is always room for the first entry, and for a copy, which is never retained itself. */
    boolean hasRoomFor(Entry<?> entry) {
        return ids.isEmpty() || bytes + entry.bytes() <= capacityBytes || containsCopyOf(entry);
    }

    boolean contains(Entry<?> entry) {
        return ids.contains(entry.id());
    }

    boolean containsCopyOf(Entry<?> entry) {
        return Content.of(entry).filter(contents::contains).isPresent();
    }

    /** Adds an entry. Neither the entry nor a copy of it may be retained already. */
    void add(Entry<?> entry) {
        ids.add(entry.id());
        Content.of(entry).ifPresent(contents::add);
        bytes += entry.bytes();
    }

    /** Removes an entry. Has no effect if it is not retained, even if a copy of it is. */
    void remove(Entry<?> entry) {
        if (ids.remove(entry.id())) {
            Content.of(entry).ifPresent(contents::remove);
            bytes -= entry.bytes();
        }
    }

    int count() {
        return ids.size();
    }

    long bytes() {
        return bytes;
    }
}
