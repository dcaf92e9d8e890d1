package io.incumbent.webhook.operations;

/** Thrown instead of deleting a batch that would take a bulk deletion beyond its confirmed count. */
public final class TooManySignalsException extends RuntimeException {

    TooManySignalsException(long confirmed, long deleted) {
        super("More signals match than the %d that were confirmed, so the deletion stopped after %d. Start it again."
                .formatted(confirmed, deleted));
    }
}
