-- The statements of RequestTable. A "body" is a source and a digest of the canonical body and the query string. Every
-- statement that adds or confirms a request runs under a lock of its body.

-- name: lock_bodies
-- The table lock shows other instances that this is Incumbent's transaction; see lock_holders.sql.
LOCK TABLE signal_requests IN ROW EXCLUSIVE MODE;
SELECT pg_advisory_xact_lock(hashtextextended('incumbent requests ' || :group_name, stripe))
  FROM (SELECT) route, unnest(:stripes::integer[]) AS stripe
   FOR KEY SHARE OF route;

-- name: record_new_events
-- Records the requests that can neither repeat another request nor have been repeated, each with its signal. The
-- requests in :unmatchable, which include these, are those that this instance knows not to have failed. An equal
-- request that arrived later can be a resend, because this statement may have been delayed until its senders gave up.
WITH input AS MATERIALIZED (
    SELECT * FROM unnest(:sources::text[], :keys::text[], :digests::bytea[], :arrival_times::timestamptz[],
                         :periods_ms::bigint[], :signals::uuid[])
                  AS i (source, key, digest, arrived_at, period_ms, signal)),
doubtful AS MATERIALIZED (
    SELECT b.digest
      FROM (SELECT source, digest, min(arrived_at) AS arrived_at, max(period_ms) * interval '1 ms' AS period
              FROM input GROUP BY source, digest) AS b
     CROSS JOIN LATERAL (
           SELECT FROM (SELECT group_name, source, key FROM signal_requests
                         WHERE body_digest = b.digest AND NOT confirmed AND arrived_at >= b.arrived_at - b.period
                           AND coalesce(open_until >= b.arrived_at, true)
                         UNION ALL
                        SELECT group_name, source, key FROM signal_requests
                         WHERE body_digest = b.digest AND confirmed AND arrived_at >= b.arrived_at OFFSET 0) AS r
            WHERE r.group_name = :group_name AND r.source = b.source
              AND r.key NOT IN (SELECT unnest(:unmatchable::text[])) LIMIT 1) AS other)
INSERT INTO signal_requests (group_name, source, key, body_digest, arrived_at, signal)
SELECT :group_name, source, key, digest, arrived_at, signal FROM input WHERE digest NOT IN (TABLE doubtful)
    ON CONFLICT (group_name, source, key) DO NOTHING;

-- name: select_earlier
-- Returns, for each request that has one, the signal of an equal request that arrived within the given time before it.
SELECT i.n, r.signal
  FROM unnest(:sources::text[], :digests::bytea[], :arrival_times::timestamptz[], :spans_ms::bigint[])
       WITH ORDINALITY AS i (source, digest, arrived_at, span_ms, n)
 CROSS JOIN LATERAL (
       SELECT found.signal FROM (VALUES (true), (false)) AS states (confirmed) CROSS JOIN LATERAL (
              SELECT coalesce(signal, duplicate_of) AS signal FROM signal_requests
               WHERE group_name = :group_name AND source = i.source AND body_digest = i.digest
                 AND confirmed = states.confirmed AND coalesce(signal, duplicate_of) IS NOT NULL
                 AND arrived_at BETWEEN i.arrived_at - i.span_ms * interval '1 ms' AND i.arrived_at
               ORDER BY arrived_at DESC LIMIT 1) AS found
        LIMIT 1) AS r;

-- name: record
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
    SELECT i.source, r.body_digest, min(r.arrived_at) AS arrived_at, max(i.period_ms) * interval '1 ms' AS period
      FROM unnest(:sources::text[], :keys::text[], :periods_ms::bigint[]) AS i (source, key, period_ms)
     CROSS JOIN LATERAL (
           SELECT body_digest, arrived_at FROM signal_requests
            WHERE group_name = :group_name AND source = i.source AND key = i.key LIMIT 1) AS r
     GROUP BY i.source, r.body_digest)
SELECT related.*, (SELECT received_at FROM signals WHERE id = related.signal) FROM bodies b CROSS JOIN LATERAL (
    WITH RECURSIVE start (at) AS (
        SELECT b.arrived_at
         UNION ALL
        SELECT (SELECT arrived_at FROM signal_requests
                 WHERE group_name = :group_name AND source = b.source AND body_digest = b.body_digest AND NOT confirmed
                   AND arrived_at < start.at AND arrived_at >= start.at - b.period
                   AND coalesce(open_until >= start.at, true)
                 ORDER BY arrived_at LIMIT 1)
          FROM start WHERE start.at IS NOT NULL)
    SELECT r.* FROM (VALUES (false), (true)) AS states (confirmed) CROSS JOIN LATERAL (
           SELECT source, key, body_digest, arrived_at, confirmed, open_until, signal, reserved_id FROM signal_requests
            WHERE group_name = :group_name AND source = b.source AND body_digest = b.body_digest
              AND confirmed = states.confirmed
              AND arrived_at BETWEEN (SELECT min(at) FROM start) AND (SELECT clock_timestamp() + interval '1 s')
            ORDER BY arrived_at LIMIT :limit) AS r
     ORDER BY r.arrived_at LIMIT :limit) AS related
 ORDER BY related.arrived_at, related.key;

-- name: assign_signals
UPDATE signal_requests r
   SET signal = i.signal, duplicate_of = NULL, reserved_id = NULL, signal_digest = NULL, body = NULL,
       content_type = NULL, traceparent = NULL, tracestate = NULL, headers = NULL, json = NULL, ordering_key = NULL
  FROM unnest(:sources::text[], :keys::text[], :signals::uuid[]) AS i (source, key, signal)
 WHERE r.group_name = :group_name AND r.source = i.source AND r.key = i.key AND r.signal IS NULL;

-- name: keep_content
UPDATE signal_requests r
   SET duplicate_of = i.original, reserved_id = i.id, signal_digest = i.digest, body = i.body,
       content_type = i.content_type, traceparent = i.traceparent, tracestate = i.tracestate, headers = i.headers,
       json = coalesce(i.json, true), ordering_key = i.ordering_key
  FROM unnest(:sources::text[], :keys::text[], :originals::uuid[], :ids::uuid[], :digests::bytea[], :bodies::bytea[],
              :content_types::text[], :traceparents::text[], :tracestates::text[], :headers::text[],
              :json_flags::boolean[], :ordering_keys::text[])
       AS i (source, key, original, id, digest, body, content_type, traceparent, tracestate, headers, json,
             ordering_key)
 WHERE r.group_name = :group_name AND r.source = i.source AND r.key = i.key
   AND r.signal IS NULL AND r.duplicate_of IS NULL;

-- name: set_open_until
UPDATE signal_requests r SET open_until = i.open_until
  FROM unnest(:sources::text[], :keys::text[], :times::timestamptz[]) AS i (source, key, open_until)
 WHERE r.group_name = :group_name AND r.source = i.source AND r.key = i.key;

-- name: confirm
UPDATE signal_requests r SET confirmed = true
  FROM unnest(:sources::text[], :keys::text[]) AS i (source, key)
 WHERE r.group_name = :group_name AND r.source = i.source AND r.key = i.key;

-- name: confirm_unless_matched
-- Skips and returns each request that is a duplicate, or is followed by one. Its success can reveal another event,
-- which must get its signal in the same transaction.
--
-- The commit waits for a synchronous replica. Otherwise, a promotion could turn a success back into a failure.
WITH found AS MATERIALIZED (
    SELECT r.place, i.n, EXISTS (
           SELECT FROM signal_requests d
            WHERE d.duplicate_of IS NOT NULL AND substr(d.body_digest, 1, 8) = substr(r.body_digest, 1, 8)
              AND d.arrived_at >= r.arrived_at) AS matched
      FROM unnest(:sources::text[], :keys::text[]) WITH ORDINALITY AS i (source, key, n) CROSS JOIN LATERAL (
           SELECT ctid AS place, body_digest, arrived_at FROM signal_requests
            WHERE group_name = :group_name AND source = i.source AND key = i.key LIMIT 1) AS r),
updated AS (
    UPDATE signal_requests SET confirmed = true WHERE ctid = ANY (ARRAY(SELECT place FROM found WHERE NOT matched)))
SELECT n FROM found WHERE matched;
