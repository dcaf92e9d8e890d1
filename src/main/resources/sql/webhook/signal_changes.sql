-- The statements that retry and delete signals. The transaction has locked the signals and checked their state.

-- name: lock_one
SELECT status, attempt, status = 'PROCESSING' AND due_at < clock_timestamp() AS claim_expired
  FROM deliveries WHERE signal = :signal AND group_name = :group_name FOR NO KEY UPDATE;

-- name: lock_unchanged
-- Locks the signals that are still in the given state. The lateral join keeps this to one index lookup for each.
SELECT d.signal
  FROM (SELECT * FROM unnest(:signals::uuid[], :statuses::text[], :attempts::int[]) AS e (signal, status, attempt)
         ORDER BY signal) AS expected
 CROSS JOIN LATERAL (
       SELECT signal FROM deliveries
        WHERE signal = expected.signal AND status = expected.status AND attempt = expected.attempt
          FOR NO KEY UPDATE) AS d;

-- name: select_statuses
-- A signal whose retention period has ended counts as deleted.
SELECT coalesce((SELECT status FROM deliveries WHERE signal = id), 'DELETED') FROM unnest(:signals::uuid[]) AS id;

-- name: requeue
-- For a finished signal, the last attempt is first copied to the attempt history, because the next claim overwrites its
-- columns. Only the first signal of each ordering key becomes claimable, and the others are marked as held.
UPDATE deliveries d
   SET status = 'QUEUED', due_at = clock_timestamp(), retried_at = clock_timestamp(), retried_by = :requested_by,
       finished_at = NULL, replay = d.replay + (d.status = 'COMPLETED')::int,
       past = CASE WHEN d.status IN ('DEAD', 'COMPLETED') AND d.claimed_at IS NOT NULL THEN
           CASE WHEN jsonb_array_length(d.past) >= 50 THEN d.past - 0 ELSE d.past END
           || jsonb_build_array(jsonb_build_object('attempt', d.attempt, 'by', d.claimed_by, 'term', d.claimed_term,
              'from', d.claimed_at, 'to', d.finished_at, 'outcome', lower(d.status), 'detail', d.detail))
           ELSE d.past END,
       held = d.ordering_key IS NOT NULL AND (chosen.place > 1 OR EXISTS (
                  SELECT FROM deliveries e
                   WHERE e.group_name = d.group_name AND e.source = d.source AND e.ordering_key = d.ordering_key
                     AND e.arrival < d.arrival AND e.status IN ('QUEUED', 'FAILED', 'PROCESSING')))
  FROM (SELECT signal, row_number() OVER (PARTITION BY source, ordering_key ORDER BY arrival) AS place
          FROM deliveries WHERE signal = ANY (:signals::uuid[])) AS chosen
 WHERE d.signal = chosen.signal AND d.signal = ANY (:signals::uuid[]);

-- name: erase
-- The key and the digest of the body remain, so a webhook that is sent again is a duplicate. A target's response can
-- quote the body, so the attempts are erased too, as are the copies that its resends have left.
WITH deleted AS (
    UPDATE deliveries
       SET status = 'DELETED', held = false, finished_at = coalesce(finished_at, clock_timestamp()), detail = NULL,
           past = '[]', claimed_by = NULL, claimed_term = NULL, claimed_at = NULL
     WHERE signal = ANY (:signals::uuid[])
    RETURNING source, ordering_key),
erased AS (
    UPDATE signals SET body = '', json = false, headers = NULL, content_type = NULL, traceparent = NULL,
                       tracestate = NULL
     WHERE id = ANY (:signals::uuid[])),
erased_copies AS (
    UPDATE signal_requests
       SET duplicate_of = NULL, reserved_id = NULL, signal_digest = NULL, body = NULL, content_type = NULL,
           traceparent = NULL, tracestate = NULL, headers = NULL, json = NULL, ordering_key = NULL
     WHERE duplicate_of = ANY (:signals::uuid[]))
SELECT DISTINCT source, ordering_key FROM deleted WHERE ordering_key IS NOT NULL;
