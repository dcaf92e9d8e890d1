-- The statements behind the operator commands for the queue.

-- name: insert_command
-- Adds a command to the audit trail. It belongs to the current term, and is deleted with that term's history.
INSERT INTO leadership_orders
       (group_name, action, term, reason, ordered_by, signal_source, signal_filter, signal_count, finished_at)
VALUES (:group_name, :action, (SELECT term FROM leadership WHERE group_name = :group_name), :reason, :issued_by,
        :source, :filter::text, CASE WHEN :filter::text IS NOT NULL THEN 0 END,
        CASE WHEN :filter::text IS NULL THEN clock_timestamp() END)
RETURNING id;

-- name: lock_beginnings
-- Makes the first requests of bulk operations take turns, so that a repeated request sees the original one.
-- The table lock shows other instances that this is Incumbent's transaction; see lock_holders.sql.
LOCK TABLE leadership_orders IN ROW EXCLUSIVE MODE;
SELECT pg_advisory_xact_lock(hashtextextended(:group_name, 'leadership_orders'::regclass::oid::bigint)) FOR KEY SHARE;

-- name: select_by_key
SELECT id FROM leadership_orders
 WHERE group_name = :group_name AND action = :action AND :key::text = ANY (idempotency_keys);

-- name: add_key
UPDATE leadership_orders SET idempotency_keys = idempotency_keys || :key::text WHERE id = :id;

-- name: lock_command
-- The lock makes a repeated batch wait for the original one, which may still be running.
SELECT id, ordered_at, signal_count, finished_at IS NOT NULL AS finished,
       lower(replay_range) AS received_after, upper(replay_range) AS received_before,
       lower(replay_completed_range) AS completed_after, upper(replay_completed_range) AS completed_before
  FROM leadership_orders WHERE id = :id AND group_name = :group_name AND action = :action
   FOR UPDATE;

-- name: select_interrupted_replay
SELECT id FROM leadership_orders
 WHERE group_name = :group_name AND replay_name = :name AND signal_source IS NOT DISTINCT FROM :source::text
   AND finished_at IS NULL AND ordered_at > clock_timestamp() - interval '24 hours'
 ORDER BY id DESC LIMIT 1;

-- name: mark_replay
UPDATE leadership_orders
   SET replay_name = :name,
       -- The bounds are inclusive here, because an empty range would lose them, and then match everything.
       replay_range = tstzrange(:received_after::timestamptz, :received_before::timestamptz, '[]'),
       replay_completed_range = tstzrange(:completed_after::timestamptz, :completed_before::timestamptz, '[]')
 WHERE id = :id;

-- name: record_progress
UPDATE leadership_orders
   SET signal_count = signal_count + :count,
       finished_at = CASE WHEN :finished THEN clock_timestamp() END
 WHERE id = :id;

-- name: insert_pause
INSERT INTO delivery_pauses (group_name, source, reason) VALUES (:group_name, :source, :reason) ON CONFLICT DO NOTHING;

-- name: delete_pauses
DELETE FROM delivery_pauses WHERE group_name = :group_name AND (:source::text IS NULL OR source = :source);

-- name: select_pauses
SELECT nullif(source, '') AS source, paused_at, reason FROM delivery_pauses WHERE group_name = :group_name
 ORDER BY paused_at, source;

-- name: select_scan_end
-- Limits a scan to a number of rows, so that its duration does not depend on how few of them match.
SELECT signal FROM deliveries WHERE signal > :after ORDER BY signal OFFSET :rows - 1 LIMIT 1;

-- name: select_matches
SELECT d.signal, d.arrival FROM deliveries d
 WHERE d.signal > :after AND d.signal <= :until AND d.group_name = :group_name AND d.status = :status
   AND (:source::text IS NULL OR d.source = :source)
   AND (:error::text IS NULL OR strpos(d.detail, :error) > 0)
   AND (:exact_error::text IS NULL OR coalesce(d.detail, '') = :exact_error)
   AND (:not_retried_since::timestamptz IS NULL OR d.retried_at IS NULL OR d.retried_at < :not_retried_since)
   AND (:arrived_before::bigint IS NULL OR d.ordering_key IS NOT NULL AND d.arrival < :arrived_before)
   AND (SELECT s.received_at >= coalesce(:received_after::timestamptz, '-infinity')
               AND s.received_at < coalesce(:received_before::timestamptz, 'infinity')
               AND tstzrange(:changed_after::timestamptz, :changed_before::timestamptz) @> coalesce(
                       d.finished_at,
                       greatest(s.received_at, d.retried_at, d.claimed_at, (d.past -> -1 ->> 'to')::timestamptz))
          FROM signals s WHERE s.id = d.signal)
 ORDER BY d.signal LIMIT :limit;

-- name: erase
-- The key and the digest of the body remain, so a webhook that is sent again is a duplicate. A target's response can
-- quote the body, so the attempts are erased too, as are the copies that its resends have left. A signal whose claim
-- has expired is no longer in progress.
WITH chosen AS (
    SELECT signal FROM deliveries
     WHERE signal = ANY (:signals::uuid[]) AND group_name = :group_name AND status = ANY (:statuses::text[])
       AND (status <> 'PROCESSING' OR due_at < clock_timestamp())
     ORDER BY signal FOR NO KEY UPDATE),
deleted AS (
    UPDATE deliveries d
       SET status = 'DELETED', held = false, finished_at = coalesce(d.finished_at, clock_timestamp()), detail = NULL,
           past = '[]', claimed_by = NULL, claimed_term = NULL, claimed_at = NULL
      FROM chosen WHERE d.signal = chosen.signal
    RETURNING d.signal, d.source, d.ordering_key),
erased AS (
    UPDATE signals s SET body = '', json = false, headers = NULL, content_type = NULL, traceparent = NULL,
                         tracestate = NULL
      FROM deleted WHERE s.id = deleted.signal),
erased_copies AS (
    UPDATE signal_requests
       SET duplicate_of = NULL, reserved_id = NULL, signal_digest = NULL, body = NULL, content_type = NULL,
           traceparent = NULL, tracestate = NULL, headers = NULL, json = NULL, ordering_key = NULL
     WHERE duplicate_of = ANY (ARRAY(SELECT signal FROM deleted)))
SELECT source, ordering_key FROM deleted;
