/**
 * Prevents database writes from committing under a stale term, regardless of clocks. Start with {@code Fence}, which
 * explains the locking.
 *
 * <p>A claim waits for running fenced transactions, so PostgreSQL aborts one that exceeds
 * {@code incumbent.fence.limit}. Before PostgreSQL 17, that limit applies to each statement, idle period and lock wait
 * instead. These timeouts miss a client that stops in the middle of a request or a response, so there are three more
 * defenses:
 *
 * <ul>
 *   <li>{@code LockWatch} runs {@code LockInspector}, which terminates such a backend. It recognizes a transaction
 *       only by its locks.
 *   <li>Large bodies travel outside the fence lock. A {@code FencedUpload} checks the term last, and
 *       {@code LargeBodies} reads the bodies after the claim of their signals has committed.
 *   <li>Instances cannot terminate a migration that runs under the owner's role. {@code SchemaLock} therefore sends
 *       each statement as a single message, which the idle timeouts do cover.
 * </ul>
 */
package io.incumbent.election.fence;
