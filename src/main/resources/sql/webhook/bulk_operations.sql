-- The statements that store the progress of bulk retries and deletions, and the signals that they have selected.

-- name: lock_beginnings
-- Makes the first requests and the confirmations of bulk operations take turns. A repeated request then sees the original
-- one, and two operations that supersede each other cannot deadlock.
-- The table lock shows other instances that this is Incumbent's transaction; see lock_holders.sql.
LOCK TABLE signal_operations IN ROW EXCLUSIVE MODE;
SELECT clock_timestamp() AS at,
       pg_advisory_xact_lock(hashtextextended(:group_name, 'signal_operations'::regclass::oid::bigint)) FOR KEY SHARE;

-- name: select_by_key
SELECT id FROM signal_operations
 WHERE group_name = :group_name AND action = :action AND :key::text = ANY (idempotency_keys);

-- name: select_unfinished
SELECT id FROM signal_operations
 WHERE group_name = :group_name AND action = :action AND expires_at > clock_timestamp()
   AND name_digest = :name_digest AND phase NOT IN ('SELECTED', 'FINISHED') AND :key = ANY (idempotency_keys)
 ORDER BY phase = 'CHANGING' DESC, started_at DESC LIMIT 1;

-- name: select_predecessor
-- Anyone continues the current operation with this name. A caller who was interrupted may not know that another one has
-- finished the work since, so it also continues its own superseded operation, or the one that it was about to take over.
-- Its address may have changed, so it finds that operation by its token, and adopts it.
WITH found AS MATERIALIZED (
    SELECT id, is_current, CASE WHEN phase = 'CHANGING' THEN id ELSE coalesce(predecessor, id) END AS continued
      FROM signal_operations, LATERAL (SELECT phase = 'CHANGING' AND NOT superseded) AS state (is_current)
     WHERE group_name = :group_name AND action = :action AND expires_at > clock_timestamp()
       AND name_digest = :name_digest AND phase <> 'FINISHED'
       AND (is_current OR principal = :principal AND (superseded OR predecessor IS NOT NULL))
     ORDER BY is_current DESC, started_by = :caller DESC, started_at DESC LIMIT 1),
adopted AS (
    UPDATE signal_operations SET started_by = :caller WHERE id = (SELECT id FROM found WHERE NOT is_current))
SELECT continued AS id FROM found;

-- name: insert
-- A continued replay does not search again, so it reports the signals that its predecessor has left unchanged.
INSERT INTO signal_operations (id, group_name, action, signal_filter, idempotency_keys, predecessor, started_by,
                               principal, started_at, expires_at, unchanged)
VALUES (:id, :group_name, :action, :filter, array_remove(ARRAY[:key::text], NULL), :predecessor::uuid, :caller,
        :principal, :started_at, clock_timestamp() + :lifetime_ms * interval '1 ms',
        coalesce((SELECT unchanged FROM signal_operations WHERE id = :predecessor::uuid AND action = 'queue-replay'),
                 '{}'));

-- name: supersede
-- The caller's own operations lose their name, because it will not repeat them.
-- An incomplete search is superseded only by another search, because a continuation may not include all of its matches.
UPDATE signal_operations
   SET superseded = true, name_digest = CASE WHEN started_by <> :caller THEN name_digest END
 WHERE group_name = :group_name AND action = :action AND name_digest = :name_digest AND id <> :id
   AND phase <> 'FINISHED'
   AND CASE WHEN phase = 'CHANGING' OR predecessor IS NOT NULL THEN started_at < :started_at
            ELSE :predecessor::uuid IS NULL OR superseded END;

-- name: make_resumable
-- Without a name, this only extends the lifetime.
UPDATE signal_operations
   SET name_digest = coalesce(name_digest, :name_digest), superseded = superseded AND :name_digest::text IS NULL,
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

-- name: take_over_signals
-- Selects the next batch of the predecessor's remaining signals, except those that have changed, and counts both kinds.
-- A signal whose retention period has ended counts as deleted. For the planner's settings, see take_signals.
SELECT set_config('enable_sort', 'off', true), set_config('enable_seqscan', 'off', true),
       set_config('jit', 'off', true) FOR KEY SHARE;
WITH remaining AS MATERIALIZED (
    SELECT r.arrival, r.signal, r.attempt, coalesce(d.status, 'DELETED') AS status,
           CASE WHEN (SELECT true FROM selected_signals s
                       WHERE s.operation = :id AND s.arrival = r.arrival AND s.signal = r.signal) THEN NULL
                ELSE (d.status = r.status AND d.attempt = r.attempt) IS TRUE END AS added
      FROM (SELECT * FROM selected_signals WHERE operation = :predecessor AND arrival >= :next_arrival
             ORDER BY arrival FETCH FIRST (:limit) ROWS WITH TIES) AS r
      LEFT JOIN LATERAL (SELECT status, attempt FROM deliveries WHERE signal = r.signal OFFSET 0) AS d ON true),
inserted AS (
    INSERT INTO selected_signals (operation, status, arrival, signal, attempt)
    SELECT :id, status, arrival, signal, attempt FROM remaining WHERE added),
counts AS (SELECT status, added, count(*) FROM remaining GROUP BY status, added)
SELECT coalesce(jsonb_object_agg(status, count) FILTER (WHERE added), '{}') AS added,
       coalesce(jsonb_object_agg(status, count) FILTER (WHERE NOT added), '{}') AS changed,
       CASE WHEN sum(count) >= :limit THEN (SELECT max(arrival) + 1 FROM remaining) END AS next_arrival
  FROM counts;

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
