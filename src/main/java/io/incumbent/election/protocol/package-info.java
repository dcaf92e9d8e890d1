/**
 * The election protocol as a pure state machine. It ensures that at most one instance of a group acts as the leader,
 * and that no instance writes under a stale term. This comment is the specification of the protocol. To read the code,
 * start with {@link Election} and {@link Role}.
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li><b>At most one leader.</b> At any moment, at most one instance considers itself the leader. This assumes that
 *       clock <em>rates</em> differ by less than margin / TTL, and that at least one of the two stores is reliable,
 *       meaning that it has lost no acknowledged write and its host's wall clock has not jumped ahead. Clock offsets
 *       between machines do not matter. Both stores may lose writes in a promotion that is detected (see below).
 *   <li><b>Fencing.</b> No write fenced by term T commits after a term greater than T has been claimed. This assumes
 *       only that PostgreSQL does not lose committed transactions.
 *   <li><b>Increasing terms.</b> Terms strictly increase from one leader to the next, even if either store has lost
 *       the latest term, or both have lost it in a promotion that is detected.
 *   <li><b>Liveness.</b> While both stores are available, a new leader is elected within TTL + 500 ms of a crash and
 *       within 100 ms of a release. If a store holds a record that no correct execution could have written, the bound
 *       is 2 &times; TTL + 1 s.
 *   <li><b>Bounded load.</b> No instance sends a store more than 10 requests per second, or 20 after a release
 *       notification, at the end of a promise or during shutdown. A standby's tests of its access add at most one
 *       request per renew interval.
 * </ul>
 *
 * <h2>Responsibilities of the stores</h2>
 *
 * <p>Redis decides which instance may claim a term. The lease is an expiring key whose value identifies one
 * {@link Bid}. PostgreSQL assigns each {@link Term}, rejects stale terms, and is the only authoritative record of the
 * leader. The local monotonic clock can only shorten what the stores have granted.
 *
 * <p>Each store has its own expiry and is sufficient on its own to prevent two leaders. Using both means that one of
 * them may fail without affecting safety. Release notifications are only hints, so losing one causes a delay but never
 * affects safety.
 *
 * <h2>Running on PostgreSQL alone</h2>
 *
 * <p>The lease can be stored in PostgreSQL instead of Redis. The protocol is the same and does not know where the lease
 * is, so "Redis" in this package means the lease store. However, the two records no longer fail independently:
 *
 * <ul>
 *   <li>At most one leader and increasing terms then require that PostgreSQL keeps its commits across a failover. At
 *       most one leader also requires that its host's wall clock does not jump ahead. Fencing is unchanged.
 *   <li>Only the term is committed durably. Losing the latest lease writes is equivalent to Redis losing its keys.
 *   <li>The limit on requests applies to the lease and the term separately. An instance that cannot listen for
 *       notifications also polls for them five times per second, which delays a takeover after a release by up to
 *       200 ms.
 * </ul>
 *
 * <p>While a group switches between lease stores, its instances share only the term, which is sufficient on its own. A
 * lease in PostgreSQL is not granted to a new bid while another bid holds the term, so a standby sees a leader whose
 * lease is in Redis. In the opposite case, the standby acquires the lease in Redis and its claim is rejected.
 *
 * <h2>State machine</h2>
 *
 * <p>{@link Election} maps a {@link Role}, an {@link Event}, and the current time to a {@link Step}, which consists of
 * the new role and the {@link Command}s to execute. The coordinator executes the commands and feeds the responses back
 * as events. The package uses no I/O, threads, clocks, or logging, so a simulation can run it through a very large
 * number of failures quickly.
 *
 * <p>There is no leader flag. An instance finds out whether it is the leader by calling {@link Role#verifiedRecord},
 * which compares a deadline with the current time.
 *
 * <pre>
 *          bid           lease granted          term granted           stored and read back
 * Standby ─────▶ Bidding ─────────────▶ Claiming ────────────▶ Verifying ──────────────────▶ Leader ◀──┐
 *  ▲   ▲          │  │                     │                       │                          │  └─────┘
 *  │   └──────────┘  │ failed              │ rejected,             │ rejected, failed,        │  renewed
 *  │     rejected    │                     │ failed, late          │ not visible, late        │
 *  │                 │                     │                       │        rejected, contradicted,
 *  │                 │                     │                       │        step-down, shutdown
 *  │                 ▼                     ▼                       ▼                          ▼
 *  └──────────── SteppingDown: drain, then release the term, then release the lease and notify ──▶ Stopped
 * </pre>
 *
 * <h2>Becoming the leader</h2>
 *
 * <ol>
 *   <li>Acquire the lease in Redis, which also returns the highest term that Redis knows.
 *   <li>Claim a term in PostgreSQL that is greater than the highest term in either store. The claim succeeds if the
 *       previous term has no holder, was released, or has expired according to the database clock.
 *   <li>Extend the lease and store the term alongside it, in case PostgreSQL loses its latest commits.
 *   <li>Read the claim back on a new connection to the PostgreSQL primary.
 * </ol>
 *
 * <p>Steps 3 and 4 run in parallel, and the instance becomes the leader only when both have succeeded. If the claim is
 * rejected, the candidate releases the lease immediately. However, the lease and the term of a crashed leader expire at
 * slightly different times, so if the term expires within the safety margin, the candidate keeps the lease and waits.
 *
 * <h2>Trust</h2>
 *
 * <p><em>Trust</em> is the period during which the leader may act. A grant is trusted for TTL - margin, counting from
 * when the request <em>was sent</em>. The store issued the grant after that moment and honors it for a full TTL. Trust
 * therefore expires before the grant does, no matter how slow the response was, as long as clock drift stays within the
 * margin. The leader may act until its trust in either the lease or the term expires. No code has to run for trust to
 * expire.
 *
 * <p>A renewal has three possible outcomes, each with its own type:
 *
 * <ul>
 *   <li><em>Granted</em> extends trust.
 *   <li><em>Rejected</em> ends the leadership. This includes a rejection because Redis knows a higher term, even if
 *       PostgreSQL has lost that term in a failover. The exception is a lease held by a candidate that has no term yet,
 *       which is retried like a failure because PostgreSQL is about to reject that candidate.
 *   <li><em>Failed</em> means that there was no response. Trust keeps running down, and the request is soon retried.
 * </ul>
 *
 * <p>After its trust has expired, the leader stops acting but keeps renewing. If both stores grant a renewal under the
 * same term, no other instance can have been the leader in the meantime, so the leader resumes.
 *
 * <p>If exactly one store has not granted the latest renewal, the leader renews only there until it does. Otherwise,
 * it would hold on to its record in the other store forever without being able to act. A successful read is not a
 * grant. The exceptions are {@link Timing.RedisOutage#RIDE_THROUGH}, where only the term counts, and riding through a
 * PostgreSQL outage.
 *
 * <p>A renewal may take effect even if its response is lost. After its trust has expired, the leader therefore only
 * reads from an unresponsive store. Otherwise, a one-way or very slow link would keep a record alive forever that no
 * instance can use. If a renewal fails again after a successful read, the leader first lets the record expire.
 *
 * <p>If the wall clock jumps ahead of the monotonic clock, the machine may have been suspended for a period that it
 * could not measure. The leader is then unverified until both stores have granted requests sent after the jump.
 *
 * <h2>Riding through a PostgreSQL outage</h2>
 *
 * <p>If configured, the promises of the other instances replace the expiry of the term. The lease alone would not be
 * safe, because a partition can leave the leader with the old Redis primary and a standby with PostgreSQL and a new
 * one. The lease is relied on only against instances that are not among the leader's {@link KnownInstances}. Because
 * an isolated primary keeps granting it, a renewal counts only with the {@link Acknowledgment} of all replicas.
 *
 * <ol>
 *   <li>After a failed term renewal, the leader attaches a {@link ConsentRequest} with a new stamp to its latest lease
 *       renewal. It repeats the request and reads the replies every 250 ms, and does not renew the lease meanwhile.
 *   <li>An instance consents only while it has no bid that could succeed and knows of no higher term. It then does not
 *       bid for the leader's TTL, counting from when it first read the stamp. Only a stored release of the leader's bid
 *       ends that promise early. An instance that has stopped consents once to all requests. An instance forgets a
 *       higher term once both stores name the leader of a lower one.
 *   <li>If all known instances consent to the stamp and all replicas have the lease before trust expires, the term is
 *       trusted for as long as that lease renewal. Each promise started after the renewal was sent, so it outlasts the
 *       trust. The leader then renews the lease and asks again, twice per renew interval, up to a limit that counts
 *       from the last term renewal.
 *   <li>Any instance that could take over vetoes once its durable commits have succeeded, and the group's row has
 *       been free, for {@link Timing#vetoDelay}.
 *   <li>A granted term renewal ends the ride-through. Until then, an expired term that names the leader's bid is not a
 *       contradiction.
 * </ol>
 *
 * <p>Consent never starts a term, revives expired trust, or outweighs a rejection.
 *
 * <h2>Promotions</h2>
 *
 * <p>A promoted PostgreSQL replica may lack the latest terms, and Redis may have lost them too. The row therefore
 * records the server's timeline, and is <em>inherited</em> if the server's differs. Provided that the former primary
 * stopped before the promotion, the leader of a lost term is active for at most one more TTL.
 *
 * <p>A claim or renewal of an inherited row returns {@link TermResponse.Inherited}. The bid may repeat it and name the
 * new timeline in its {@link Continuity}, but only with evidence from <em>after</em> that response:
 *
 * <ul>
 *   <li>The leader is still trusted, so it has not been replaced.
 *   <li>Or Redis <em>vouches</em>: it grants the lease with the witness that is stored in the row. The witness consists
 *       of the server's replication ID and an epoch that changes when the copy of the term is lost. A primary that has
 *       been replaced keeps its ID, so there is no witness while a replica is missing, and a new one when it returns. A
 *       leader with {@link Timing.RedisOutage#RIDE_THROUGH} can act without the lease, so it clears the epoch.
 * </ul>
 *
 * <p>Without evidence, a leader steps down without releasing its term, and a candidate keeps the lease and repeats its
 * claim. PostgreSQL grants that claim one TTL after the timeline was first seen, even if the row is released. It uses
 * the longest TTL that it knows in the group, and adds one million to the row's term for each timeline in between. A
 * leader does not hand over while its row is inherited, because the successor could have to wait.
 *
 * <p>Nothing is inherited if the row or the server has no timeline, or if the lease is in PostgreSQL.
 *
 * <h2>Standbys</h2>
 *
 * <p>The response to a rejected bid includes the time until the lease expires. The standby bids again just after that,
 * or after one renew interval if that is sooner, which also keeps it informed of the current leader. A release
 * notification advances the next bid, even if it arrives while a bid is in flight. An instance that has just released a
 * bid ignores notifications, including its own, so that other instances bid first.
 *
 * <p>An ineligible instance, such as one whose application is unhealthy, polls on the same schedule with a request that
 * never acquires the lease. Whether an ineligible leader should step down is decided outside this package. An instance
 * learns about a cordon only by polling, so PostgreSQL also rejects the claims of a cordoned instance.
 *
 * <h2>Capped expiry</h2>
 *
 * <p>Every grant writes the holder's TTL into the store's record. A record with no expiry, or with more time remaining
 * than that TTL, cannot result from a correct execution: either its expiry was removed or a clock was wrong. A store
 * caps the remaining time of such a record to exactly the recorded TTL whenever it rejects a bid, a claim, or a lease
 * renewal, and whenever a standby reads the term. The record then expires like any other, after its holder's trust has
 * expired. If the holder is still alive, its next renewal extends the record as usual.
 *
 * <p>A standby reads the term after every rejected bid, so that the term expires together with the lease rather than
 * after it. A lease written by another program is capped to the TTL of the rejected instance. A term without a readable
 * TTL is left unchanged, because there is no way to know how long its holder's trust lasts.
 *
 * <h2>Rate limits</h2>
 *
 * <p>After a rejected bid, an instance waits at least 125 ms, or 60 ms if a release notification arrives. So that this
 * wait does not delay a failover, a standby avoids bidding during the last 250 ms of a lease, and then bids 1 to 1.5 ms
 * after the reported expiry. A claim that is rejected because the predecessor's term is about to expire is retried as
 * soon as that term expires. Any other retry of a claim waits at least 250 ms.
 *
 * <p>A standby does not wait if the notification names it as the successor, or reports that the leader it knows has
 * released the lease without a successor. Either happens only once per term.
 *
 * <p>A failed candidacy is followed by a longer backoff. Because every term adds a row to the history, the backoff
 * doubles, up to the TTL, with each consecutive candidacy that was granted a term but could not verify it. No response
 * can advance a renewal to less than 125 ms after the previous one.
 *
 * <p>The limits apply to the lease and the term separately. If PostgreSQL holds both, it receives the sum.
 *
 * <h2>Stepping down</h2>
 *
 * <ol>
 *   <li>End trust in memory.
 *   <li>Wait for fenced work to finish, up to a timeout.
 *   <li>Release the term and close its history entry.
 *   <li>Release the lease and notify the other instances.
 * </ol>
 *
 * <p>A failed step does not prevent the next one, and the coordinator retries a failed release in the background. It
 * retries the release of a term until PostgreSQL confirms it, and does not bid meanwhile.
 *
 * <p>Each release identifies its own bid and depends on no other state, so it cannot affect a successor and cannot be
 * skipped because a flag was cleared too early. A grant that arrives for an abandoned bid is released immediately. A
 * request can also reach a store after its own release, so both stores remember released bids and never grant them
 * again.
 *
 * <h2>Handover</h2>
 *
 * <p>A leader that steps down may name a successor. Both releases record the successor and how long other instances
 * must let it bid first. This reservation is not a grant, and the successor bids and claims like any other instance.
 * The others receive {@link LeaseResponse.Reserved} and wait. That response is distinct from a rejection without a
 * holder, which is retried promptly.
 *
 * <p>A reservation with more time remaining than its original length is void, because a clock must have jumped back. If
 * the successor is not the leader by the end of the reservation, the election is open to all instances.
 *
 * <h2>Maintenance mode</h2>
 *
 * <p>PostgreSQL rejects a claim with {@link TermResponse.Paused} if the term has expired without a release, unless the
 * row names the claiming instance. Renewals and claims after a release are not affected.
 *
 * <p>The holder needs the lease to resume. A rejected candidate therefore releases the lease at once, and only probes
 * while its reads of the term return {@link ReadResponse#PAUSED}. A resume and every release of a term are announced,
 * and make it read again.
 *
 * <h2>Failure modes</h2>
 *
 * <table>
 *   <caption>Failures and their outcomes</caption>
 *   <tr><th>Failure</th><th>Outcome</th></tr>
 *   <tr><td>The leader is killed.</td>
 *       <td>The lease and the term expire, and the first bid after that wins. The successor closes the history entry as
 *       expired.</td></tr>
 *   <tr><td>The leader is paused for longer than the TTL.</td>
 *       <td>Another instance becomes the leader. When the process resumes, its trust has expired, and any fenced write
 *       in progress fails.</td></tr>
 *   <tr><td>A call times out but takes effect.</td>
 *       <td>The stores grant a retry under the same bid again. An abandoned bid is released explicitly, and expires if
 *       every attempt to release it fails.</td></tr>
 *   <tr><td>A response is late, duplicated, or out of order.</td>
 *       <td>Each response identifies its bid. Trust is counted from each grant's own request, and the latest deadline
 *       applies.</td></tr>
 *   <tr><td>Redis is unavailable.</td>
 *       <td>Trust in the lease expires, and no instance acts. In ride-through mode, the leader continues based on the
 *       term alone, and no other instance can be elected.</td></tr>
 *   <tr><td>Redis loses its keys.</td>
 *       <td>The leader's next renewal reacquires the lease and stores the same term again. PostgreSQL rejects all other
 *       instances.</td></tr>
 *   <tr><td>A dead leader's record never expires.</td>
 *       <td>The store caps the record to its TTL.</td></tr>
 *   <tr><td>The copy of the term in Redis is corrupt.</td>
 *       <td>Its checksum does not match, so the copy is ignored.</td></tr>
 *   <tr><td>PostgreSQL is unavailable.</td>
 *       <td>Trust in the term expires, and there is no leader until PostgreSQL recovers. In ride-through mode, the
 *       leader continues by consent.</td></tr>
 *   <tr><td>PostgreSQL loses its latest commits.</td>
 *       <td>The lease still excludes other instances. A new claim is either rejected or numbered above the term stored
 *       in Redis. A leader whose own claim was lost is rejected and steps down.</td></tr>
 *   <tr><td>Both stores fail over and lose the latest term.</td>
 *       <td>The older term does not resume. The next claim waits one TTL and skips a range of terms.</td></tr>
 *   <tr><td>The stores name different holders.</td>
 *       <td>A leader that PostgreSQL contradicts steps down and reports a split brain.</td></tr>
 *   <tr><td>The designated successor is dead.</td>
 *       <td>Its reservation ends, and any other instance can win.</td></tr>
 *   <tr><td>A PostgreSQL replica responds instead of the primary.</td>
 *       <td>Claims and read-backs fail there, so the instance never becomes the leader.</td></tr>
 * </table>
 *
 * <p>Counting trust from the start of the request and scoping operations to their own term are techniques also found in
 * the {@code internal/leadership} package of <a href="https://github.com/riverqueue/river">River</a>. The design of the
 * core as a function without I/O follows <a href="https://github.com/etcd-io/raft">etcd's Raft library</a>.
 */
package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
