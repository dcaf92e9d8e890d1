-- The statements of LeadershipTable. A claim sends begin_claim, the upsert in instance_metadata.sql, cap_expiry,
-- note_promotion, read and claim in one round trip.
--
-- A row is inherited if its timeline differs from the server's. Neither a claim nor a renewal treats it as the latest
-- term, unless :confirmed_timeline is the server's. See the Javadoc of the protocol package.
--
-- Results truncate text at 300 characters, which only a value from another program can exceed. They report an infinite
-- expiry as 100 years.

-- name: begin_claim
-- Sets the timeouts, and uses generic plans so that the statements are planned only once. transaction_timeout requires
-- PostgreSQL 17. It does not apply while a commit waits for a synchronous replica.
SELECT set_config('lock_timeout', :timeout, true), set_config('statement_timeout', :timeout, true),
       set_config('plan_cache_mode', 'force_generic_plan', true),
       CASE WHEN current_setting('transaction_timeout', true) IS NOT NULL
            THEN set_config('transaction_timeout', :transaction_timeout_ms::text, true) END
   FOR KEY SHARE;
-- Takes the fence lock, which waits for fenced work in progress. This happens only if the term is free, because later
-- fenced work queues behind the lock. A heartbeat has the empty group name, whose lock all groups would share.
SELECT pg_advisory_xact_lock(hashtextextended(:group_name, 'leadership'::regclass::oid::bigint))
 WHERE :group_name <> ''
   AND NOT EXISTS (SELECT FROM leadership l
                    WHERE l.group_name = :group_name AND l.released_at IS NULL AND l.expires_at > clock_timestamp())
   FOR KEY SHARE;

-- name: cap_expiry
-- Shortens a term whose expiry is more than one TTL in the future, which can only happen if a clock was wrong. This is
-- safe because the holder acts for less than one TTL after each renewal, and its next renewal extends the term again.
--
-- The clock is read under the row lock, so if a concurrent renewal commits first, both the condition and the new expiry
-- are evaluated again. A row without a valid TTL is left unchanged, because there is no way to know how long its holder
-- may keep acting.
UPDATE leadership l SET expires_at = clock_timestamp() + l.ttl
 WHERE l.group_name = :group_name AND l.released_at IS NULL AND l.ttl > interval '0' AND l.ttl <= interval '1 hour'
   AND l.expires_at > clock_timestamp() + l.ttl;

-- name: note_promotion
-- Starts the wait for an inherited row. The leader of a lost term may have had the TTL of any instance that was running
-- at the row's last renewal or since. If this write is lost, or the clock jumps back, the wait starts again.
UPDATE leadership l
   SET promotion_timeline = server.timeline,
       promotion_seen_at = least(CASE WHEN l.promotion_timeline = server.timeline THEN l.promotion_seen_at END,
                                 clock_timestamp()),
       promotion_wait = least(interval '1 hour', greatest(l.promotion_wait, l.ttl, :ttl_ms * interval '1 ms', (
           SELECT max(i.ttl) FROM instance_metadata i
            WHERE i.group_name = l.group_name AND i.last_heartbeat_at + i.stale_after >= l.renewed_at)))
  FROM (SELECT CASE WHEN :reads_timeline THEN incumbent_timeline() END) server (timeline)
 WHERE l.group_name = :group_name AND l.timeline <> server.timeline
   AND NOT coalesce(l.promotion_timeline = server.timeline AND l.promotion_seen_at <= clock_timestamp()
                    AND l.promotion_wait >= :ttl_ms * interval '1 ms', false);

-- name: claim
-- Claims the term, and otherwise returns the current row. This must be separate from begin_claim, because a statement
-- does not see changes that were committed while it waited for a lock. If the term became free after begin_claim, this
-- statement tries to take the fence lock without waiting. If the term was released while this statement waited for the
-- row lock, the clock is read again, so that the two terms do not overlap in the history.
--
-- A reservation that starts in the future is ignored, because it results from a backward clock jump and would lock out
-- every other instance. A reservation of a minute or more is also ignored, because Incumbent never writes one.
--
-- An inherited row is claimed after its wait, unless the witness matches, in which case the candidate can confirm the
-- timeline instead. The skip counts from the row, not from the term in Redis, which may itself include a skip.
-- Otherwise, a later promotion that finds only the row could issue a lower term.
--
-- In maintenance mode, only the instance that the row names may claim a term that expired without a release.
WITH clock AS MATERIALIZED (SELECT clock_timestamp() AS at),
server AS MATERIALIZED (SELECT CASE WHEN :reads_timeline THEN incumbent_timeline() END AS current_timeline),
cordon AS MATERIALIZED (
    SELECT EXISTS (SELECT FROM instance_metadata WHERE instance = :instance AND candidacy = 'cordoned') AS cordoned),
before AS MATERIALIZED (SELECT * FROM leadership WHERE group_name = :group_name),
claimed AS (
    INSERT INTO leadership AS l
        (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at, ttl, timeline, redis_witness)
    SELECT :group_name,
           1 + greatest(:highest_term, (SELECT max(term) FROM leadership_history WHERE group_name = :group_name)),
           :bid, :instance, :hostname, at, at, at + :ttl_ms * interval '1 ms', :ttl_ms * interval '1 ms',
           current_timeline, nullif(:witness, '')
      FROM clock, cordon, server
     WHERE NOT cordoned
       AND NOT EXISTS (SELECT FROM instance_metadata WHERE instance = :instance AND released_bid >= :bid_number)
    ON CONFLICT (group_name) DO UPDATE SET
           term = CASE WHEN l.bid = excluded.bid THEN l.term
                       WHEN l.timeline <> nullif(excluded.timeline, :confirmed_timeline)
                       THEN greatest(l.term + 1000000 * greatest(1, excluded.timeline - l.timeline), excluded.term)
                       ELSE greatest(l.term + 1, excluded.term) END,
           elected_at = CASE WHEN l.bid = excluded.bid THEN l.elected_at
                             WHEN l.released_at > excluded.elected_at THEN clock_timestamp()
                             ELSE excluded.elected_at END,
           bid = excluded.bid, instance = excluded.instance, hostname = excluded.hostname,
           renewed_at = excluded.renewed_at, expires_at = excluded.expires_at, released_at = NULL,
           ttl = excluded.ttl, successor = NULL, reservation = NULL,
           timeline = excluded.timeline, redis_witness = excluded.redis_witness,
           promotion_timeline = NULL, promotion_seen_at = NULL, promotion_wait = NULL
     WHERE CASE WHEN l.timeline <> nullif(excluded.timeline, :confirmed_timeline) AND NOT coalesce(
                         l.bid <> excluded.bid AND l.promotion_timeline = excluded.timeline
                         AND l.promotion_seen_at + l.promotion_wait <= excluded.elected_at
                         AND (l.redis_witness = excluded.redis_witness) IS NOT TRUE, false)
                THEN false
                WHEN l.bid = excluded.bid THEN l.released_at IS NULL
                WHEN l.released_at IS NOT NULL AND NOT coalesce(
                         l.successor <> excluded.instance AND l.reservation < interval '1 minute'
                         AND clock_timestamp() BETWEEN l.released_at AND l.released_at + l.reservation, false)
                  OR (l.paused_by IS NULL OR l.instance = excluded.instance) AND l.expires_at <= excluded.elected_at
                THEN pg_try_advisory_xact_lock(hashtextextended(l.group_name, 'leadership'::regclass::oid::bigint)) END
    RETURNING l.*),
closed AS (
    UPDATE leadership_history h
       SET lost_reason = 'expired',
           lost_at = greatest(h.gained_at, least(c.elected_at, coalesce(b.released_at, b.expires_at)))
      FROM claimed c LEFT JOIN before b USING (group_name)
     WHERE h.group_name = c.group_name AND h.lost_at IS NULL AND h.term < c.term),
opened AS (
    INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason)
    SELECT group_name, term, bid, instance, hostname, elected_at, 'elected' FROM claimed
    ON CONFLICT (group_name, term) DO NOTHING),
-- Records the gap since the previous term ended, if there is one. The cause is not_running if no instance sent
-- heartbeats during most of the gap. alive.until is the latest time at which an instance became stale, and alive.since
-- is the earliest start time of any live instance.
gap AS (
    INSERT INTO leadership_gap (group_name, term, began_at, ended_at, ended_by, instance, hostname, renewed_at, cause)
    SELECT c.group_name, b.term, over.at, c.elected_at, c.term, b.instance, b.hostname, b.renewed_at,
           CASE WHEN alive.since - greatest(over.at, alive.until) > (c.elected_at - over.at) / 2 THEN 'not_running'
                WHEN b.timeline <> nullif(c.timeline, :confirmed_timeline) THEN 'promotion'
                ELSE coalesce((SELECT h.lost_reason FROM leadership_history h
                                WHERE h.group_name = b.group_name AND h.term = b.term), 'expired') END
      FROM claimed c JOIN before b USING (group_name),
           LATERAL (SELECT coalesce(b.released_at, b.expires_at)) over (at),
           LATERAL (SELECT max(last_heartbeat_at + stale_after)
                               FILTER (WHERE last_heartbeat_at + stale_after < c.elected_at),
                           min(started_at) FILTER (WHERE last_heartbeat_at + stale_after >= c.elected_at)
                      FROM instance_metadata i WHERE i.group_name = c.group_name) alive (until, since)
     WHERE b.term < c.term AND over.at < c.elected_at AND isfinite(over.at)
    ON CONFLICT DO NOTHING)
SELECT granted, left(l.bid, 300) AS bid, l.term, left(l.hostname, 300) AS hostname, l.elected_at,
       l.released_at IS NOT NULL AS released,
       CASE WHEN l.expires_at = 'infinity' THEN 3153600000000 WHEN l.expires_at > clock_timestamp()
            THEN ceil(1000 * extract(epoch FROM l.expires_at - clock_timestamp()))::bigint ELSE 0 END AS left_millis,
       cordoned, l.paused_by IS NOT NULL AS paused, r.successor, r.reserved_millis,
       CASE WHEN l.timeline <> nullif(current_timeline, :confirmed_timeline) THEN current_timeline END
           AS unconfirmed_timeline,
       left(l.redis_witness, 300) AS redis_witness,
       greatest(0, ceil(1000 * extract(epoch FROM l.promotion_seen_at + l.promotion_wait - clock_timestamp())))::bigint
           AS wait_millis
  FROM server, (SELECT true AS granted, false AS cordoned, * FROM claimed
         UNION ALL
        SELECT false, * FROM cordon LEFT JOIN before ON true WHERE NOT EXISTS (SELECT FROM claimed)) l
  LEFT JOIN LATERAL (
       SELECT left(l.successor, 300) AS successor,
              greatest(1, ceil(1000 * extract(epoch FROM l.released_at + l.reservation - clock_timestamp())))::bigint
                  AS reserved_millis
        WHERE l.successor IS NOT NULL AND l.reservation < interval '1 minute'
          AND clock_timestamp() BETWEEN l.released_at AND l.released_at + l.reservation) r ON true;

-- name: test_claim
-- Makes the same kinds of changes as a claim, but to no row. It fails like a claim if a privilege is missing or the
-- server is read-only, and it takes neither a row lock nor a transaction ID.
WITH instance AS (
    INSERT INTO instance_metadata AS i SELECT * FROM instance_metadata WHERE false
    ON CONFLICT (instance) DO UPDATE SET candidacy = i.candidacy),
history AS (
    INSERT INTO leadership_history AS h SELECT * FROM leadership_history WHERE false
    ON CONFLICT (group_name, term) DO UPDATE SET lost_at = h.lost_at),
gap AS (INSERT INTO leadership_gap SELECT * FROM leadership_gap WHERE false)
INSERT INTO leadership AS l SELECT * FROM leadership WHERE false ON CONFLICT (group_name) DO UPDATE SET term = l.term;

-- name: test_row
-- Tries the row lock that a claim needs. SKIP LOCKED does not wait, like NOWAIT, but logs no error on the server. A
-- row lock is a write, so the commit is asynchronous. Otherwise, it would keep the lock while it waits for a replica.
SELECT EXISTS (SELECT FROM leadership WHERE group_name = :group_name)
       AND NOT EXISTS (SELECT FROM leadership WHERE group_name = :group_name FOR NO KEY UPDATE SKIP LOCKED) AS locked,
       set_config('synchronous_commit', 'off', true)
   FOR KEY SHARE;

-- name: renew
-- Extends the term if the bid still holds it, and otherwise returns the current row. Records a gap if the term had
-- already expired.
--
-- Consent extends a term without changing its row, so a leader that can ride through an outage reports the age of its
-- last extension. The value is -1 for other leaders. A retry must not record the same gap again.
WITH server AS MATERIALIZED (SELECT CASE WHEN :reads_timeline THEN incumbent_timeline() END AS current_timeline),
renewed AS (
    UPDATE leadership l
       SET renewed_at = clock_timestamp(), expires_at = clock_timestamp() + :ttl_ms * interval '1 ms',
           ttl = :ttl_ms * interval '1 ms',
           timeline = current_timeline, redis_witness = nullif(:witness, ''),
           promotion_timeline = NULL, promotion_seen_at = NULL, promotion_wait = NULL
      FROM server
     WHERE l.group_name = :group_name AND l.bid = :bid AND l.term = :term AND l.released_at IS NULL
       AND (l.timeline <> nullif(current_timeline, :confirmed_timeline)) IS NOT TRUE
    RETURNING l.*),
gap AS (
    INSERT INTO leadership_gap (group_name, term, began_at, ended_at, ended_by, instance, hostname, renewed_at, cause)
    SELECT r.group_name, r.term, expiry.at, r.renewed_at, r.term, r.instance, r.hostname,
           coalesce(extension.at, b.renewed_at), 'expired'
      FROM renewed r JOIN leadership b USING (group_name),
           LATERAL (SELECT r.renewed_at - nullif(:since_extension_ms, -1) * interval '1 ms') extension (at),
           LATERAL (SELECT coalesce(extension.at + r.ttl, b.expires_at)) expiry (at)
     WHERE b.term = r.term AND b.bid = r.bid AND expiry.at < r.renewed_at AND isfinite(expiry.at)
       AND (extension.at IS NULL OR NOT EXISTS (
            SELECT FROM leadership_gap g
             WHERE g.group_name = r.group_name AND g.term = r.term AND g.ended_at > expiry.at))
    ON CONFLICT DO NOTHING)
SELECT granted, left(l.bid, 300) AS bid, l.term, left(l.hostname, 300) AS hostname, l.elected_at,
       l.released_at IS NOT NULL AS released,
       CASE WHEN l.expires_at = 'infinity' THEN 3153600000000 WHEN l.expires_at > clock_timestamp()
            THEN ceil(1000 * extract(epoch FROM l.expires_at - clock_timestamp()))::bigint ELSE 0 END AS left_millis,
       CASE WHEN l.bid = :bid AND l.term = :term AND l.released_at IS NULL
             AND l.timeline <> nullif(current_timeline, :confirmed_timeline) THEN current_timeline END
           AS unconfirmed_timeline,
       left(l.redis_witness, 300) AS redis_witness
  FROM server, (SELECT true AS granted, * FROM renewed
         UNION ALL
        SELECT false, * FROM leadership WHERE group_name = :group_name AND NOT EXISTS (SELECT FROM renewed)) l;

-- name: read_back
-- Reads the current leader to verify a claim. The query returns a row even if the group has never had a leader, so the
-- caller can always check whether the server is a replica.
SELECT NOT pg_is_in_recovery() AS granted,
       left(l.bid, 300) AS bid, l.term, left(l.hostname, 300) AS hostname, l.elected_at,
       l.released_at IS NOT NULL AS released,
       CASE WHEN l.expires_at = 'infinity' THEN 3153600000000 WHEN l.expires_at > clock_timestamp()
            THEN ceil(1000 * extract(epoch FROM l.expires_at - clock_timestamp()))::bigint ELSE 0 END AS left_millis
  FROM (SELECT) route LEFT JOIN leadership l ON l.group_name = :group_name
   FOR KEY SHARE OF route;

-- name: read
-- Returns the name of a ReadResponse. If the leader is about to step down, this also confirms this instance as a
-- standby, without ever waiting for a row lock.
WITH leader AS MATERIALIZED (
    SELECT * FROM leadership WHERE group_name = :group_name AND released_at IS NULL AND expires_at > clock_timestamp()),
confirmed AS (
    UPDATE instance_metadata SET last_heartbeat_at = clock_timestamp(), stands_by_for = l.term
      FROM leader l
     WHERE instance_metadata.instance = (
           SELECT i.instance FROM leader l JOIN instance_metadata h USING (instance), instance_metadata i
            WHERE h.candidacy <> 'standing' AND i.candidacy = 'standing' AND i.instance <> l.instance
              AND i.instance = :instance AND :candidacy = 'standing'
              FOR UPDATE OF i SKIP LOCKED))
SELECT CASE WHEN EXISTS (SELECT FROM leader) THEN 'HELD'
            WHEN EXISTS (SELECT FROM leadership WHERE group_name = :group_name AND paused_by IS NOT NULL
                                                  AND released_at IS NULL AND instance <> :instance)
            THEN 'PAUSED'
            WHEN EXISTS (SELECT FROM leadership
                          WHERE group_name = :group_name AND promotion_seen_at + promotion_wait > clock_timestamp())
            THEN 'INHERITED' ELSE 'FREE' END AS state;

-- name: release
-- Releases the term that the bid holds. It follows the upsert that marks the bid as released.
WITH clock AS MATERIALIZED (SELECT clock_timestamp() AS at),
released AS (
    UPDATE leadership l
       SET released_at = clock.at, successor = nullif(:successor, ''), reservation = :reservation_ms * interval '1 ms'
      FROM clock
     WHERE l.group_name = :group_name AND l.bid = :bid AND l.released_at IS NULL)
UPDATE leadership_history h
   SET lost_reason = :reason, lost_at = greatest(h.gained_at, clock.at), work_overran = h.term = :overran_term
  FROM clock
 WHERE h.group_name = :group_name AND h.bid = :bid AND h.lost_at IS NULL;
