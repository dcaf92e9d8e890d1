package io.incumbent.election.store;

/** The result of the query that each instance sends to PostgreSQL once per renew interval. */
public record Poll(ActiveCommands commands, Peers peers) {}
