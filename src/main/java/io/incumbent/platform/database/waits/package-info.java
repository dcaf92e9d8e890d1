/**
 * Keeps blocked statements from using up the server's connections. A client that times out closes its connection, but a
 * waiting backend does not notice that. {@code TransactionTimeouts} ends waits for locks, and {@code ReplicationWaits}
 * limits the number of waiting commits. See "Blocked statements" in docs/operations/postgresql.md.
 *
 * <p>{@code GroupMarker} shows other instances whose statements these are, so that they can end the blocker.
 */
package io.incumbent.platform.database.waits;
