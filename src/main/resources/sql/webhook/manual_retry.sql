-- name: retry_listed
-- Requeues the listed signals that have one of the statuses. For a finished signal, the last attempt is first copied to
-- the attempt history, because the next claim overwrites its columns. Only the first signal of each ordering key
-- becomes claimable, and the others are marked as held.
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
          FROM (SELECT d.signal, d.source, d.ordering_key, d.arrival FROM deliveries d
                 WHERE signal = ANY (:signals::uuid[]) AND group_name = :group_name
                   AND status = ANY (:statuses::text[])
                 ORDER BY signal FOR UPDATE) AS d) AS chosen
 WHERE d.signal = chosen.signal;

-- name: retry_selected
-- Like retry_listed, but for the oldest signals that match a selection. This statement and the next are planned for their
-- actual values, so that the planner can use the partial index on failed and dead signals.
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
  FROM (SELECT signal, row_number() OVER (PARTITION BY source, ordering_key ORDER BY arrival) AS place FROM (
        SELECT d.signal, d.source, d.ordering_key, d.arrival FROM deliveries d
         WHERE d.group_name = :group_name AND d.status = :status
           AND (:source::text IS NULL OR d.source = :source)
           AND (:error::text IS NULL OR strpos(d.detail, :error) > 0)
           AND (:exact_error::text IS NULL OR coalesce(d.detail, '') = :exact_error)
           AND (:attempted_before::timestamptz IS NULL
                OR coalesce(d.claimed_at, d.retried_at, '-infinity') < :attempted_before)
           AND (coalesce(:received_after::timestamptz, :received_before::timestamptz) IS NULL OR EXISTS (
                   SELECT FROM signals s
                    WHERE s.id = d.signal AND s.received_at >= coalesce(:received_after::timestamptz, '-infinity')
                      AND s.received_at < coalesce(:received_before::timestamptz, 'infinity')))
         ORDER BY d.signal LIMIT :limit FOR UPDATE OF d SKIP LOCKED) AS d) AS chosen
 WHERE d.signal = chosen.signal;

-- name: any_selected
SELECT EXISTS (
    SELECT FROM deliveries d
     WHERE d.group_name = :group_name AND d.status = :status
       AND (:source::text IS NULL OR d.source = :source)
       AND (:error::text IS NULL OR strpos(d.detail, :error) > 0)
       AND (:exact_error::text IS NULL OR coalesce(d.detail, '') = :exact_error)
       AND (:attempted_before::timestamptz IS NULL
            OR coalesce(d.claimed_at, d.retried_at, '-infinity') < :attempted_before)
       AND (coalesce(:received_after::timestamptz, :received_before::timestamptz) IS NULL OR EXISTS (
               SELECT FROM signals s
                WHERE s.id = d.signal AND s.received_at >= coalesce(:received_after::timestamptz, '-infinity')
                  AND s.received_at < coalesce(:received_before::timestamptz, 'infinity'))));
