/**
 * Manages the pools of connections to PostgreSQL, and the connection that receives notifications. Start with {@code
 * ConnectionPool}, which lends the connections for all work outside the election.
 */
package io.incumbent.platform.database.connection;
