-- The statements of LateSignals.

-- name: lock_first_pending
-- While the first pending signal of the ordering key is locked, no signal of that key can be claimed or completed.
SELECT FROM deliveries
 WHERE group_name = :group_name AND source = :source AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
   AND ordering_key = (SELECT ordering_key FROM signal_requests
                        WHERE group_name = :group_name AND source = :source AND key = :key)
 ORDER BY arrival LIMIT 1 FOR NO KEY UPDATE;

-- name: insert
-- No index covers the finished signals of an ordering key, so the query looks for them among the newest signals. If
-- those do not reach back to the request, a later signal may have begun.
WITH request AS MATERIALIZED (
    SELECT * FROM signal_requests
     WHERE group_name = :group_name AND source = :source AND key = :key AND duplicate_of IS NOT NULL FOR UPDATE),
newest AS MATERIALIZED (
    SELECT signal, group_name, source, ordering_key, attempt FROM deliveries
     WHERE signal > :scan_from ORDER BY signal DESC LIMIT :scan_limit),
verdict AS MATERIALIZED (
    SELECT CASE WHEN :arrived_at::timestamptz < clock_timestamp() - :period_ms * interval '1 ms' THEN :too_late::text
                WHEN r.ordering_key IS NULL THEN NULL
                WHEN EXISTS (
                     SELECT FROM newest d
                      WHERE d.group_name = r.group_name AND d.source = r.source AND d.ordering_key = r.ordering_key
                        AND d.attempt > 0
                        AND (SELECT received_at FROM signals WHERE id = d.signal) > :arrived_at::timestamptz)
                  OR (SELECT count(*) FROM newest WHERE signal > r.reserved_id) = :scan_limit
                THEN :overtaken::text END AS error
      FROM request r),
stored AS (
    INSERT INTO signals (id, group_name, source, key, body_digest, body, content_type, traceparent, tracestate, headers,
                         json, received_at, received_by)
    SELECT reserved_id, group_name, source, key, signal_digest, body, content_type, traceparent, tracestate, headers,
           json, :arrived_at::timestamptz, :instance
      FROM request
        ON CONFLICT DO NOTHING
    RETURNING id)
INSERT INTO deliveries (signal, group_name, source, ordering_key, status, finished_at, detail, held)
SELECT stored.id, r.group_name, r.source, r.ordering_key, CASE WHEN error IS NULL THEN 'QUEUED' ELSE 'DEAD' END,
       CASE WHEN error IS NOT NULL THEN clock_timestamp() END, error,
       error IS NULL AND EXISTS (
           SELECT FROM deliveries d
            WHERE d.group_name = r.group_name AND d.source = r.source AND d.ordering_key = r.ordering_key
              AND d.status IN ('QUEUED', 'FAILED', 'PROCESSING'))
  FROM stored, request r, verdict
RETURNING ordering_key, detail;
