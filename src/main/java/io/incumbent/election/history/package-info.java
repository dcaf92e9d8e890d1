/**
 * Queries past terms and known instances, records why there was no leader, and deletes old rows. Start with
 * {@link io.incumbent.election.history.LeadershipQueries}.
 */
package io.incumbent.election.history;
