package io.incumbent.election.store;

/** The server that holds a group's lease and delivers its notifications. The term is always in PostgreSQL. */
public enum LeaseStoreType {
    REDIS,
    POSTGRESQL
}
