/**
 * Queries past terms and known instances, records why there was no leader, and deletes old rows. Start with
 * {@code LeadershipQueries}.
 */
package io.incumbent.election.history;
