package io.incumbent.election.store;

import io.quarkus.runtime.annotations.RegisterForReflection;

/**
 * Why a standby may be unable to take over. It is serialized directly in HTTP responses.
 *
 * @param store {@code redis} or {@code postgres}
 * @param code a {@code FailureKind} code
 */
@RegisterForReflection
public record StoreError(String store, String code) {
    private static final String REDIS = "redis";

    public static StoreError of(StoreCalls.Store store, String code) {
        return new StoreError(store == StoreCalls.Store.REDIS ? REDIS : "postgres", code);
    }

    public String storeName() {
        return store.equals(REDIS) ? "Redis" : "PostgreSQL";
    }
}
