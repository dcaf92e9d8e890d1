/**
 * Implements the signal queue on the {@code deliveries} table. Start with {@code ClaimStore}.
 *
 * <p>A claim is a single statement ({@code claim.sql}) that locks the oldest due rows with {@code FOR NO KEY UPDATE
 * SKIP LOCKED} and records the owner, the attempt number, and a deadline. It also enforces the pauses that operators
 * have set. An outcome is recorded only if it names the same owner and attempt. If a claim is not extended, its row
 * becomes due again at the deadline. When only the leader processes signals, claims are fenced writes.
 *
 * <p>Each signal has a <em>due time</em>, when it becomes available for delivery, and a claim scans the queue in that
 * order. While a long-running snapshot prevents vacuum from removing dead rows, {@code LowWaterMarks} lets the scan
 * start at the earliest due time of any unfinished signal. A signal that is due but cannot be claimed holds that
 * starting point back.
 *
 * <p>While the queue is nearly empty, the planner may choose to scan all of it. If that plan stayed cached, queries
 * would slow down as the queue grows, so {@code ConnectionPool} discards a connection's plans after each second of use.
 * Planning takes longer than running a claim or a completion, so these use one generic plan, without sequential scans.
 */
package io.incumbent.webhook.dispatch.queue;
