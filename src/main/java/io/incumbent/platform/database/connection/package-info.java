/**
 * Manages the pools of connections to PostgreSQL, and the connection that receives notifications. Start with {@code
 * ConnectionPool}, which lends the connections for all work outside the election.
 *
 * <p>While the signal queue is nearly empty, the planner may choose to scan all of it. If that plan stayed cached,
 * queries would slow down as the queue grows. Each pooled connection therefore runs {@code DISCARD PLANS} after every
 * second that it has been in use. Planning takes longer than running a claim or a completion, so those statements use
 * one generic plan without sequential scans; see {@code SqlStatement.withGenericPlan}.
 */
package io.incumbent.platform.database.connection;
