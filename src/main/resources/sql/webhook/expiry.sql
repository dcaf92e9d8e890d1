-- The statements that dead-letter expired signals while they wait, so that they do not block their ordering key.
--
-- A signal whose claim has expired counts as waiting, unless the claim belongs to this instance, which may still be
-- delivering the signal or recording its outcome.

-- name: select_expired
-- The index scan visits the first pending signal of each ordering key, and follows a key only as far as its signals
-- have expired. A paused source is left alone, as it is by claims.
WITH RECURSIVE limits AS MATERIALIZED (
    SELECT l.source COLLATE "C" AS source, l.n, statement_timestamp() - l.max_age_ms * interval '1 ms' AS cutoff
      FROM unnest(:sources::text[], :max_ages_ms::bigint[]) WITH ORDINALITY AS l (source, max_age_ms, n)
     WHERE NOT EXISTS (SELECT FROM delivery_pauses p WHERE p.group_name = :group_name AND p.source IN (l.source, ''))),
first AS (
    SELECT l.source, l.n, l.cutoff, next.* FROM limits l CROSS JOIN LATERAL (
           SELECT ordering_key, arrival, signal, retried_at, status, due_at, claimed_by FROM deliveries
            WHERE group_name = :group_name AND source = l.source AND ordering_key IS NOT NULL
              AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
            ORDER BY ordering_key, arrival LIMIT 1) AS next
     UNION ALL
    SELECT f.source, f.n, f.cutoff, next.* FROM first f CROSS JOIN LATERAL (
           SELECT ordering_key, arrival, signal, retried_at, status, due_at, claimed_by FROM deliveries
            WHERE group_name = :group_name AND source = f.source AND ordering_key > f.ordering_key
              AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
            ORDER BY ordering_key, arrival LIMIT 1) AS next),
expired AS (
    SELECT d.source, d.n, d.cutoff, d.ordering_key, d.arrival, d.signal FROM first d
     WHERE greatest((SELECT received_at FROM signals WHERE id = d.signal), d.retried_at) <= d.cutoff
       AND (d.status <> 'PROCESSING' OR (d.due_at <= statement_timestamp() AND d.claimed_by <> :instance))
     UNION ALL
    SELECT e.source, e.n, e.cutoff, e.ordering_key, next.arrival, next.signal FROM expired e CROSS JOIN LATERAL (
           SELECT arrival, signal, retried_at FROM deliveries
            WHERE group_name = :group_name AND source = e.source AND ordering_key = e.ordering_key
              AND arrival > e.arrival AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
            ORDER BY arrival LIMIT 1) AS next
     WHERE greatest((SELECT received_at FROM signals WHERE id = next.signal), next.retried_at) <= e.cutoff)
SELECT signal, n, (SELECT (1000 * extract(epoch FROM statement_timestamp() - received_at))::bigint
                     FROM signals WHERE id = signal) AS age_millis
  FROM expired LIMIT :limit;

-- name: dead_letter
-- Leaves each row as if it had been claimed and then dead-lettered. A signal that was claimed or retried manually after
-- select_expired had found it is skipped.
--
-- A key is skipped unless this statement has locked its first pending signal. If two transactions each finished a part
-- of a key, each would see the other's part as pending, and neither would unblock the signal after them.
WITH locked AS MATERIALIZED (
    SELECT i.n, i.detail, d.*
      FROM unnest(:signals::uuid[], :max_ages_ms::bigint[], :details::text[])
           WITH ORDINALITY AS i (signal, max_age_ms, detail, n)
     CROSS JOIN LATERAL (
           SELECT d.signal, d.group_name, d.source, d.ordering_key FROM deliveries d
            WHERE d.signal = i.signal AND d.finished_at IS NULL
              AND (d.status <> 'PROCESSING' OR (d.due_at <= statement_timestamp() AND d.claimed_by <> :instance))
              AND coalesce(d.retried_at, '-infinity') <= statement_timestamp() - i.max_age_ms * interval '1 ms'
              FOR NO KEY UPDATE SKIP LOCKED) AS d),
expired AS MATERIALIZED (
    SELECT * FROM locked l
     WHERE (SELECT e.signal FROM deliveries e
             WHERE e.group_name = l.group_name AND e.source = l.source AND e.ordering_key = l.ordering_key
               AND e.status IN ('QUEUED', 'FAILED', 'PROCESSING')
             ORDER BY e.arrival LIMIT 1) IN (SELECT signal FROM locked))
UPDATE deliveries d
   SET status = 'DEAD', held = false, attempt = d.attempt + 1, claimed_by = :instance, claimed_term = :term,
       claimed_at = clock_timestamp(), finished_at = clock_timestamp(), detail = expired.detail,
       past = CASE WHEN d.status = 'PROCESSING' THEN
           CASE WHEN jsonb_array_length(d.past) >= 50 THEN d.past - 0 ELSE d.past END
           || jsonb_build_array(jsonb_build_object('attempt', d.attempt, 'by', d.claimed_by, 'term', d.claimed_term,
              'from', d.claimed_at, 'to', d.due_at, 'outcome', 'lost', 'detail', 'no outcome was reported'))
           ELSE d.past END
  FROM expired
 WHERE d.signal = expired.signal
RETURNING expired.n, d.signal, d.attempt, d.source, d.ordering_key;
