-- The statements that store the progress of bulk retries and deletions, and the signals that they have selected.

-- name: lock_beginnings
-- Makes the first requests of bulk operations take turns, so that a repeated request sees the original one.
-- The table lock shows other instances that this is Incumbent's transaction; see lock_holders.sql.
LOCK TABLE signal_operations IN ROW EXCLUSIVE MODE;
SELECT clock_timestamp() AS at,
       pg_advisory_xact_lock(hashtextextended(:group_name, 'signal_operations'::regclass::oid::bigint)) FOR KEY SHARE;

-- name: select_by_key
SELECT id FROM signal_operations
 WHERE group_name = :group_name AND action = :action AND :key::text = ANY (idempotency_keys);

-- name: select_unfinished
-- Without a key, finds only an operation that has begun to change signals.
SELECT id FROM signal_operations
 WHERE group_name = :group_name AND action = :action AND expires_at > clock_timestamp()
   AND name_digest IN (:name_digest, :name_digest || ' ' || :caller)
   AND CASE WHEN :key::text IS NULL THEN phase = 'CHANGING'
            ELSE phase IN ('SELECTING', 'CHANGING') AND :key = ANY (idempotency_keys) END
 ORDER BY phase = 'CHANGING' DESC, started_at DESC LIMIT 1;

-- name: insert
INSERT INTO signal_operations (id, group_name, action, signal_filter, idempotency_keys, predecessor, started_at,
                               expires_at)
VALUES (:id, :group_name, :action, :filter, array_remove(ARRAY[:key::text], NULL), :predecessor::uuid, :started_at,
        clock_timestamp() + :lifetime_ms * interval '1 ms');

-- name: supersede
-- Keeps further commands from continuing the earlier operations with this name. Another caller does not know that its
-- operation was taken over, and may still repeat its command, so the name remains valid for that caller only.
UPDATE signal_operations o
   SET name_digest = (SELECT :name_digest || ' ' || ordered_by FROM leadership_orders
                       WHERE id = o.command AND ordered_by <> :caller)
 WHERE group_name = :group_name AND action = :action AND phase = 'CHANGING' AND started_at < :started_at
   AND name_digest IN (:name_digest, :name_digest || ' ' || :caller);

-- name: make_resumable
UPDATE signal_operations
   SET name_digest = coalesce(name_digest, :name_digest),
       expires_at = clock_timestamp() + :lifetime_ms * interval '1 ms'
 WHERE id = :id;

-- name: lock
-- The lock makes a repeated request wait for the original one, which may still be running.
SELECT id, signal_filter, predecessor, started_at, phase, scan_before, next_arrival, pending, changed, unchanged,
       command
  FROM signal_operations
 WHERE id = :id AND group_name = :group_name AND action = :action AND expires_at > clock_timestamp()
   FOR UPDATE;

-- name: save
UPDATE signal_operations
   SET phase = :phase, scan_before = :scan_before, next_arrival = :next_arrival, pending = :pending::jsonb,
       changed = :changed, unchanged = :unchanged::jsonb, command = :command
 WHERE id = :id;

-- name: add_signals
INSERT INTO selected_signals (operation, status, arrival, signal, attempt)
SELECT :id, :status, *
  FROM unnest(string_to_array(:arrivals, ',')::bigint[], string_to_array(:signals, ',')::uuid[],
              string_to_array(:attempts, ',')::int[]) AS s (arrival)
 ORDER BY arrival;

-- name: select_newest_signals
SELECT signal FROM selected_signals WHERE operation = :id ORDER BY arrival DESC LIMIT :limit;

-- name: take_signals
-- Removes the next batch. Starting at the previous batch keeps the scan from passing all removed rows again. The table
-- has no statistics for a new operation, so the planner must be kept from sorting all of its rows for each batch.
SELECT set_config('enable_sort', 'off', true), set_config('enable_seqscan', 'off', true),
       set_config('jit', 'off', true) FOR KEY SHARE;
DELETE FROM selected_signals WHERE ctid = ANY (ARRAY(
       SELECT ctid FROM selected_signals WHERE operation = :id AND arrival >= :next_arrival
        ORDER BY arrival LIMIT :limit))
RETURNING signal, status, attempt, arrival;

-- name: delete_expired
-- Deletes one batch, and returns whether there was anything to delete. An operation is deleted after its signals. The
-- margin lets a request finish that has locked the operation just before it expired.
WITH expired AS MATERIALIZED (
    SELECT id FROM signal_operations
     WHERE group_name = :group_name AND expires_at < statement_timestamp() - interval '1 minute' LIMIT :limit),
selections AS (
    DELETE FROM selected_signals WHERE ctid = ANY (ARRAY(
           SELECT ctid FROM selected_signals WHERE operation = ANY (ARRAY(TABLE expired)) LIMIT 10 * :limit))),
operations AS (
    DELETE FROM signal_operations o
     WHERE id = ANY (ARRAY(TABLE expired))
       AND (SELECT arrival FROM selected_signals WHERE operation = o.id ORDER BY arrival DESC LIMIT 1) IS NULL)
SELECT EXISTS (TABLE expired);
