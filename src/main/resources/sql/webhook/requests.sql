-- The statements of RequestTable.

-- name: lock_bodies
-- Serializes the transactions that handle the same body. Bodies share 64 locks, so that a large batch cannot exhaust the
-- lock table. The locks are taken in order, which prevents deadlocks.
--
-- The table lock shows other instances that this is Incumbent's transaction; see lock_holders.sql.
LOCK TABLE signal_requests IN ROW EXCLUSIVE MODE;
SELECT pg_advisory_xact_lock(hashtextextended('incumbent requests ' || :group_name, stripe))
  FROM (SELECT) route,
       (SELECT DISTINCT get_byte(digest, 0) % 64 AS stripe FROM unnest(:digests::bytea[]) AS digest ORDER BY 1) AS s
   FOR KEY SHARE OF route;

-- name: record
-- Also deletes more expired rows, of any group, than it inserts. Rows outlive the longest outage buffer, which is one day.
WITH expired AS (
    DELETE FROM signal_requests WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM signal_requests
         WHERE timezone('UTC', arrived_at) < timezone('UTC', now() - interval '25 hours') AND key <> ALL (:keys::text[])
         ORDER BY timezone('UTC', arrived_at) LIMIT 2 * cardinality(:keys::text[]) FOR UPDATE SKIP LOCKED)))
INSERT INTO signal_requests AS r (group_name, source, key, body_digest, arrived_at)
SELECT :group_name, source, key, digest, min(arrived_at)
  FROM unnest(:sources::text[], :keys::text[], :digests::bytea[], :arrival_times::timestamptz[])
       AS i (source, key, digest, arrived_at)
 GROUP BY source, key, digest
    ON CONFLICT (group_name, source, key) DO UPDATE SET arrived_at = least(r.arrived_at, excluded.arrived_at);

-- name: select_related
-- Returns the requests with each body, starting from the latest time at which no resend was outstanding. A request
-- before that time cannot belong to the same event as a later one. Rows in the future predate a change of the clock.
WITH bodies AS (
    SELECT i.source, r.body_digest, min(r.arrived_at) AS arrived_at
      FROM unnest(:sources::text[], :keys::text[]) AS i (source, key) CROSS JOIN LATERAL (
           SELECT body_digest, arrived_at FROM signal_requests
            WHERE group_name = :group_name AND source = i.source AND key = i.key LIMIT 1) AS r
     GROUP BY i.source, r.body_digest)
SELECT related.*, (SELECT received_at FROM signals WHERE id = related.signal) FROM bodies b CROSS JOIN LATERAL (
    WITH RECURSIVE start (at) AS (
        SELECT b.arrived_at
         UNION ALL
        SELECT (SELECT min(arrived_at) FROM signal_requests
                 WHERE group_name = :group_name AND source = b.source AND body_digest = b.body_digest AND NOT confirmed
                   AND arrived_at < start.at AND arrived_at >= start.at - :span_ms * interval '1 ms')
          FROM start WHERE start.at IS NOT NULL)
    SELECT source, key, body_digest, arrived_at, confirmed, signal FROM signal_requests
     WHERE group_name = :group_name AND source = b.source AND body_digest = b.body_digest AND confirmed IN (false, true)
       AND arrived_at BETWEEN (SELECT min(at) FROM start) AND (SELECT clock_timestamp() + interval '1 s')
     LIMIT :limit) AS related
 ORDER BY related.arrived_at, related.key;

-- name: assign_signals
UPDATE signal_requests r SET signal = i.signal
  FROM unnest(:sources::text[], :keys::text[], :signals::uuid[]) AS i (source, key, signal)
 WHERE r.group_name = :group_name AND r.source = i.source AND r.key = i.key AND r.signal IS NULL;

-- name: confirm
-- Returns the requests that were skipped because they are locked. Waiting for them could cause a deadlock.
--
-- The commit survives a crash, but does not wait for a synchronous replica: while it waited, the other instances would
-- still expect a resend.
SELECT set_config('synchronous_commit', 'local', true) FOR KEY SHARE;
WITH found AS MATERIALIZED (
    SELECT r.* FROM unnest(:sources::text[], :keys::text[]) AS i (source, key) CROSS JOIN LATERAL (
           SELECT ctid AS place, source, key FROM signal_requests
            WHERE group_name = :group_name AND source = i.source AND key = i.key LIMIT 1) AS r),
updated AS (
    UPDATE signal_requests SET confirmed = true WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM signal_requests WHERE ctid = ANY (ARRAY(SELECT place FROM found)) FOR UPDATE SKIP LOCKED))
    RETURNING source, key)
SELECT source, key FROM found EXCEPT TABLE updated;
