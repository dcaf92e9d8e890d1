/**
 * The standby's side of riding through a PostgreSQL outage: its consent, its promise not to bid, and its veto. Start
 * with {@code ConsentMachine}. The {@code protocol} package specifies the rules and contains the leader's side.
 */
package io.incumbent.election.consent;
