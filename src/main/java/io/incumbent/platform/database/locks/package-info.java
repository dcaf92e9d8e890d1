/**
 * Finds and ends the transactions of clients that have vanished while holding one of Incumbent's locks. A client can
 * stop between any two packets, and PostgreSQL's timeouts do not end a backend in the middle of a request or a
 * response.
 *
 * <p>Start with {@code LockInspector}, which {@code LockWatch} in {@code election.postgres} runs on every instance. It
 * reads the {@code LockHolders}, which it recognizes only by their locks, and {@code StallTracker} decides which of
 * them have exceeded their {@code StallLimits}. To the client, a terminated transaction is a lost connection, which the
 * protocol must tolerate anyway. See "Lost hosts" in docs/operations/postgresql.md.
 */
package io.incumbent.platform.database.locks;
