package io.incumbent.api.access;

/** Where a request comes from, as determined by {@link OriginResolver}. */
enum Origin {
    LOCAL,
    REMOTE
}
