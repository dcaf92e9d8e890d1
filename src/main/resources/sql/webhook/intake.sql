-- The statements of IdempotentInsert and BodyKeyUses. An empty array stands for a column of nulls.
--
-- A signal that was buffered or can be a resend has a time of arrival, which DatabaseClock has determined. The
-- delivery's due time is not backdated, because it could fall below the dispatcher's low-water mark.
--
-- A row that needs a record is inserted only if record_new_events in requests.sql has accepted it.

-- name: insert_unordered
-- Inserts the new signals and their deliveries, if no signal has an ordering key.
WITH input AS (
    SELECT id, source, key, digest, body, content_type, traceparent, tracestate, headers, coalesce(json, true) AS json,
           ordering_key, coalesce(last_use, 0) AS last_use, coalesce(key_use, 0) AS key_use, place,
           coalesce(arrived_at, clock_timestamp()) AS received_at
      FROM unnest(:ids::uuid[], :sources::text[], :keys::text[], :digests::bytea[], :bodies::bytea[],
                  :content_types::text[], :traceparents::text[], :tracestates::text[], :headers::text[],
                  :json_flags::boolean[], :ordering_keys::text[], :last_uses::integer[], :key_uses::integer[],
                  :arrival_times::timestamptz[], :needs_record::boolean[])
           WITH ORDINALITY AS t (id, source, key, digest, body, content_type, traceparent, tracestate, headers,
                                 json, ordering_key, last_use, key_use, arrived_at, needs_record, place)
     WHERE needs_record IS NULL
        OR id = (SELECT signal FROM signal_requests r
                  WHERE r.group_name = :group_name AND r.source = t.source AND r.key = t.key)),
stored AS (
    INSERT INTO signals (id, group_name, source, key, key_use, body_digest, body, content_type,
                         traceparent, tracestate, headers, json, received_at, received_by, received_term)
    SELECT id, :group_name, source, key, key_use, digest, body, content_type,
           traceparent, tracestate, headers, json, received_at, :instance, :term::bigint
      FROM input i
     WHERE key_use = 0
        OR (SELECT coalesce(max(s.key_use), 0) FROM signals s
             WHERE s.group_name = :group_name AND s.source = i.source AND s.key = i.key AND s.key_use > 0)
           BETWEEN last_use AND key_use
     ORDER BY source COLLATE "C", key COLLATE "C", key_use, place
        ON CONFLICT (group_name, source, key, key_use) DO NOTHING
    RETURNING id)
INSERT INTO deliveries (signal, group_name, source, ordering_key, held)
SELECT i.id, :group_name, i.source, i.ordering_key, false
  FROM input i JOIN stored USING (id)
 ORDER BY i.place
RETURNING signal, held;

-- name: insert_ordered
-- Like insert_unordered, but marks a signal as held if an earlier signal with the same ordering key is neither
-- completed nor dead-lettered. The earlier signal can be already stored or part of the same batch.
--
-- The exception is a signal whose only predecessor is being delivered, or is due within a second of now. That delivery
-- may complete before this transaction commits, and could then not unblock the signal. Claims check the order anyway:
-- the flag only keeps them from scanning the row.
WITH input AS (
    SELECT id, source, key, digest, body, content_type, traceparent, tracestate, headers, coalesce(json, true) AS json,
           ordering_key, coalesce(last_use, 0) AS last_use, coalesce(key_use, 0) AS key_use, place,
           coalesce(arrived_at, clock_timestamp()) AS received_at
      FROM unnest(:ids::uuid[], :sources::text[], :keys::text[], :digests::bytea[], :bodies::bytea[],
                  :content_types::text[], :traceparents::text[], :tracestates::text[], :headers::text[],
                  :json_flags::boolean[], :ordering_keys::text[], :last_uses::integer[], :key_uses::integer[],
                  :arrival_times::timestamptz[], :needs_record::boolean[])
           WITH ORDINALITY AS t (id, source, key, digest, body, content_type, traceparent, tracestate, headers,
                                 json, ordering_key, last_use, key_use, arrived_at, needs_record, place)
     WHERE needs_record IS NULL
        OR id = (SELECT signal FROM signal_requests r
                  WHERE r.group_name = :group_name AND r.source = t.source AND r.key = t.key)),
stored AS (
    INSERT INTO signals (id, group_name, source, key, key_use, body_digest, body, content_type,
                         traceparent, tracestate, headers, json, received_at, received_by, received_term)
    SELECT id, :group_name, source, key, key_use, digest, body, content_type,
           traceparent, tracestate, headers, json, received_at, :instance, :term::bigint
      FROM input i
     WHERE key_use = 0
        OR (SELECT coalesce(max(s.key_use), 0) FROM signals s
             WHERE s.group_name = :group_name AND s.source = i.source AND s.key = i.key AND s.key_use > 0)
           BETWEEN last_use AND key_use
     ORDER BY source COLLATE "C", key COLLATE "C", key_use, place
        ON CONFLICT (group_name, source, key, key_use) DO NOTHING
    RETURNING id)
INSERT INTO deliveries (signal, group_name, source, ordering_key, held)
SELECT i.id, :group_name, i.source, i.ordering_key, i.ordering_key IS NOT NULL
       AND (row_number() OVER (PARTITION BY i.source, i.ordering_key ORDER BY i.place) > 1
            OR (SELECT count(*) > 1 OR count(*) FILTER (WHERE NOT imminent) > 0 FROM (
                SELECT d.status = 'PROCESSING' OR d.due_at BETWEEN now() - interval '1 s' AND now() + interval '1 s'
                  FROM deliveries d
                 WHERE d.group_name = :group_name AND d.source = i.source AND d.ordering_key = i.ordering_key
                   AND d.status IN ('QUEUED', 'FAILED', 'PROCESSING')
                 ORDER BY d.arrival DESC LIMIT 2) AS predecessors (imminent)))
  FROM input i JOIN stored USING (id)
 ORDER BY i.place
RETURNING signal, held;

-- name: select_existing
SELECT i.place, s.id, s.body_digest
  FROM unnest(:sources::text[], :keys::text[], :key_uses::integer[])
       WITH ORDINALITY AS i (source, key, key_use, place)
  JOIN signals s ON s.group_name = :group_name AND s.source = i.source AND s.key = i.key AND s.key_use = i.key_use;

-- name: select_last_uses
-- Finds the last use of each key and locks it if it has expired. A use that is more than one window in the future was
-- stored before the clock was set back. Its real age is unknown, so it counts as expired.
SELECT i.place, coalesce(last.key_use, 0), coalesce(last.over, true)
  FROM unnest(:sources::text[], :keys::text[], :window_seconds::integer[], :arrival_times::timestamptz[])
       WITH ORDINALITY AS i (source, key, span, arrived_at, place)
  LEFT JOIN LATERAL (
      SELECT s.id, s.key_use,
             s.received_at NOT BETWEEN around.at - around.span AND around.at + around.span AS over
        FROM signals s, (SELECT coalesce(i.arrived_at, clock_timestamp()) AS at,
                                make_interval(secs => i.span) AS span) AS around
       WHERE s.group_name = :group_name AND s.source = i.source AND s.key = i.key AND s.key_use > 0
       ORDER BY s.key_use DESC LIMIT 1
  ) AS last ON true
  LEFT JOIN LATERAL (
      SELECT FROM deliveries d WHERE d.signal = last.id AND last.over FOR KEY SHARE OF d
  ) AS locked ON true;
