/**
 * Finds and ends the transactions of clients that have vanished while holding one of Incumbent's locks. A client can
 * stop between any two packets, and PostgreSQL's timeouts do not end a backend in the middle of a request or a
 * response.
 *
 * <p>Start with {@code LockInspector}, which {@code LockWatch} in {@code election.postgres} runs. If
 * {@code Suspects} finds a reason, it reads the {@code LockHolders}, and {@code StallTracker} decides which of them
 * have exceeded their {@code StallLimits}.
 *
 * <p>An instance ends only what is its group's own, or in its way. It recognizes both only by locks: the fence lock,
 * the schema lock, and the {@code GroupMarker} together with a lock on a table. To the client, a terminated transaction
 * is a lost connection, which the protocol must tolerate anyway. See "Lost hosts" in docs/operations/postgresql.md.
 */
package io.incumbent.platform.database.locks;
