/**
 * Keeps blocked statements from using up the server's connections. A client that times out closes its connection, but a
 * waiting backend does not notice that. {@link io.incumbent.platform.database.waits.TransactionTimeouts} ends waits for
 * locks, and {@link io.incumbent.platform.database.waits.ReplicationWaits} limits the number of waiting commits.
 */
package io.incumbent.platform.database.waits;
