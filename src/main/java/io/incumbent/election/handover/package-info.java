/**
 * Transfers leadership gracefully from a running leader to a standby. Start with {@code Handover}. All decisions are
 * made by {@code HandoverMachine}, a pure state machine that moves through the phases in {@code Phase}.
 * {@code StepDownRequest} describes why and how the leader steps down.
 *
 * <h2>Protocol</h2>
 *
 * <ol>
 *   <li><b>Announce.</b> The leader records in PostgreSQL that it intends to step down, and publishes a notification
 *       that the standbys treat as a lease release. After SIGTERM, it first waits for
 *       {@code incumbent.shutdown.step-down-delay}.
 *   <li><b>Confirm.</b> Each standby bids, is rejected by Redis, and reads the term with a statement that also records
 *       its availability. This proves that it can currently reach both stores, whereas a heartbeat may be 30 seconds
 *       old by default. A standby that missed the notification confirms with its next regular bid.
 *   <li><b>Prepare.</b> The leader chooses a standby ({@code Search}), and waits up to one renew interval for one with
 *       a better rank to confirm. The chosen standby checks that it is eligible, and opens the new PostgreSQL
 *       connection that it needs to verify a term. If that fails, the leader looks for another standby without
 *       interrupting its work.
 *   <li><b>Nominate.</b> The leader finishes its deliveries, stops its program, and nominates the prepared standby
 *       ({@code Nominee}). If the standby accepts, it is the <em>successor</em>. Otherwise, the leader resumes its work
 *       and looks for another standby.
 *   <li><b>Wait for routing.</b> With {@code incumbent.routing=readiness}, the successor reports itself as ready as
 *       soon as it accepts. The leader waits up to {@code incumbent.shutdown.drain-delay} for Kubernetes to probe it.
 *   <li><b>Release.</b> The leader stops acting, lets fenced transactions finish, releases the term and the lease, and
 *       notifies the other instances. {@code Releases} retries a release that a store does not confirm, and
 *       a shutdown waits for those retries.
 *   <li><b>Elect.</b> The successor must win a normal election, but the other standbys wait 2 seconds to give it a head
 *       start. Until a successor has claimed its term, the former leader can also be elected again, even if its
 *       application is unhealthy or it was given a cooldown. A cordoned instance is never elected.
 * </ol>
 *
 * <p>A leader whose session has ended skips steps 1 to 5. With Redis, it announces its release, so that the standbys
 * with the best rank open their new PostgreSQL connection in the meantime ({@code EarlyLogin}).
 *
 * <p>Requests and replies are notifications. One that is overdue is also stored in the sender's row in PostgreSQL,
 * where the recipient polls for it, so a handover also works without notifications. A failed query for standbys is
 * repeated until the search times out. Only one handover runs at a time, and further requests wait for it. When a step
 * times out or takes unusually long, the leader logs what it is waiting for.
 *
 * <p>A planned handover waits in step 4 for as long as an application session responds ({@code StopLimit}). Only a
 * forced command and failing work enforce the stop timeout, and they do not queue behind a handover that is waiting.
 *
 * <h2>Triggers</h2>
 *
 * <p>{@code GroupPoller} reads operator commands and the state of the other instances once per renew interval, with one
 * statement ({@code PollQuery}). It passes the result to {@code CommandHandler} and to each {@code PollListener}.
 * {@code CommandHandler}, {@code Failback}, {@code FailingLeader} and {@code LeaderWithoutWork} start the handovers
 * that the leader abandons if it finds no successor.
 */
package io.incumbent.election.handover;
