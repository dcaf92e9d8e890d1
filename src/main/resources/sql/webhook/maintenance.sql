-- The statements that background tasks run on the queue.

-- name: unblock_stuck_signals
-- Unblocks the first signal of each ordering key if it is blocked. The index scan visits one row per key, no matter how
-- many signals are waiting behind it.
--
-- If the first row of a key is an orphan because its signal was deleted manually, it would block the key for hours. All
-- orphans of that key are therefore deleted, and the next run unblocks the next signal.
--
-- The due time of an unblocked signal is raised to the current time, so that it cannot be below a low-water mark, where
-- claims would skip it.
--
-- Conversely, intake does not block the second signal of a key if the first is about to complete. If the first has
-- failed or is slow, the second is blocked here, so that it neither slows claims down nor holds a low-water mark back.
-- The lock on the first signal makes its completion wait for this transaction, and thus see the blocked signal.
WITH RECURSIVE first AS (
    (SELECT source, ordering_key, signal, held, status FROM deliveries
      WHERE group_name = :group_name AND ordering_key IS NOT NULL AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
      ORDER BY source, ordering_key, arrival LIMIT 1)
     UNION ALL
    SELECT next.* FROM first CROSS JOIN LATERAL (
           SELECT source, ordering_key, signal, held, status FROM deliveries
            WHERE group_name = :group_name AND ordering_key IS NOT NULL
              AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
              AND (source, ordering_key) > (first.source, first.ordering_key)
            ORDER BY source, ordering_key, arrival LIMIT 1) AS next),
stray AS MATERIALIZED (
    SELECT * FROM first
     WHERE status <> 'PROCESSING' AND NOT EXISTS (SELECT FROM signals s WHERE s.id = first.signal)),
deleted AS (
    DELETE FROM deliveries d USING stray
     WHERE d.group_name = :group_name AND d.source = stray.source AND d.ordering_key = stray.ordering_key
       AND d.status IN ('QUEUED', 'FAILED') AND NOT EXISTS (SELECT FROM signals s WHERE s.id = d.signal)),
released AS (
    UPDATE deliveries d SET held = false, due_at = greatest(d.due_at, clock_timestamp()) FROM first
     WHERE first.held AND d.held AND d.signal = first.signal AND d.signal NOT IN (SELECT signal FROM stray)
    RETURNING d.signal),
second AS MATERIALIZED (
    SELECT next.signal, first.signal AS predecessor FROM first CROSS JOIN LATERAL (
           SELECT signal, held, due_at FROM deliveries
            WHERE group_name = :group_name AND source = first.source AND ordering_key = first.ordering_key
              AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
            ORDER BY arrival OFFSET 1 LIMIT 1) AS next
     WHERE first.status <> 'QUEUED' AND NOT next.held AND next.due_at < statement_timestamp() - interval '1 s'),
blocked AS (
    UPDATE deliveries SET held = true WHERE signal = ANY (ARRAY(
    SELECT locked.signal FROM second CROSS JOIN LATERAL (
           SELECT d.signal FROM deliveries p, deliveries d
            WHERE p.signal = second.predecessor AND p.finished_at IS NULL AND d.signal = second.signal AND d.attempt = 0
              AND d.finished_at IS NULL FOR NO KEY UPDATE SKIP LOCKED) AS locked)))
SELECT count(*) FROM released;

-- name: select_next_due
-- Finds the time until the next signal is due. Fresh signals and retries are queried separately because each has its
-- own index. Signals that have been due for more than two seconds were already visible to the last claim.
SELECT greatest(0, ceil(1000 * extract(epoch FROM min(due_at) - clock_timestamp())))::bigint
  FROM ((SELECT due_at FROM deliveries
          WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held
            AND due_at > (SELECT statement_timestamp() - interval '2 s')
            AND attempt = 0 ORDER BY due_at LIMIT 1)
        UNION ALL
        (SELECT due_at FROM deliveries
          WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held
            AND due_at > (SELECT statement_timestamp() - interval '2 s')
            AND attempt > 0 ORDER BY due_at LIMIT 1)) AS due
HAVING min(due_at) IS NOT NULL;

-- name: select_mark
-- Finds the low-water marks for fresh signals and for retries. The conditions match those in claim.sql.
SELECT least(statement_timestamp() - :lag_ms * interval '1 ms', (
           SELECT due_at FROM deliveries d
            WHERE d.group_name = :group_name AND d.status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT d.held
              AND (d.due_at, d.arrival) >= (coalesce(:fresh_from::timestamptz, '-infinity'), 0) AND attempt = 0
              AND coalesce((source = ANY (:sources::text[])) <> :inverted, false) AND due_at <= statement_timestamp()
            ORDER BY due_at LIMIT 1)) AS fresh,
       least(statement_timestamp() - :lag_ms * interval '1 ms', (
           SELECT due_at FROM deliveries d
            WHERE d.group_name = :group_name AND d.status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT d.held
              AND (d.due_at, d.arrival) >= (coalesce(:retries_from::timestamptz, '-infinity'), 0) AND attempt > 0
              AND coalesce((source = ANY (:sources::text[])) <> :inverted, false) AND due_at <= statement_timestamp()
            ORDER BY due_at LIMIT 1)) AS retries;

-- name: select_oldest_holder
-- Finds the session, prepared transaction, or replication slot with the oldest transaction ID. Open write transactions
-- rank first, because one in any database holds back the xmin of every snapshot and is therefore the root cause.
WITH sessions AS (
    SELECT *, concat('session ', pid, ' (user ', usename, ', application ', application_name, ')') AS holder
      FROM pg_stat_activity)
SELECT pg_snapshot_xmax(pg_current_snapshot())::xid::text AS next_xid,
       age(xid) > age(:previous_next_xid::text::xid) AS outlasted, holder
  FROM (
    SELECT 1, backend_xid, holder FROM sessions
     UNION ALL SELECT 1, transaction, 'prepared transaction ' || gid FROM pg_prepared_xacts
     UNION ALL SELECT 2, xmin, 'replication slot ' || slot_name FROM pg_replication_slots
     UNION ALL SELECT 3, backend_xmin, holder FROM sessions
      WHERE coalesce(datname = current_database(), true)
        AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
    ) AS holders (rank, xid, holder)
 WHERE xid IS NOT NULL ORDER BY age(xid) DESC, rank LIMIT 1;

-- name: delete_expired_signals
-- Deletes one batch. IDs are ordered by time, so only signals stored before the retention cutoff are scanned.
-- If dead-lettered signals have no retention period, its parameter is null, which matches no row.
WITH seen AS MATERIALIZED (
    SELECT signal FROM deliveries WHERE signal > :after AND signal < :before ORDER BY signal LIMIT :limit
), old AS MATERIALIZED (
    SELECT d.signal FROM seen JOIN deliveries d USING (signal)
     WHERE d.group_name = :group_name
       AND (d.status IN ('COMPLETED', 'DELETED')
                AND d.finished_at < clock_timestamp() - :retention_ms * interval '1 ms'
            OR d.status = 'DEAD' AND d.finished_at < clock_timestamp() - :dead_retention_ms::bigint * interval '1 ms')
       FOR UPDATE OF d SKIP LOCKED
), done AS (
    DELETE FROM deliveries d USING old WHERE d.signal = old.signal RETURNING d.signal, d.status
), gone AS (
    DELETE FROM signals s USING done WHERE s.id = done.signal RETURNING done.status
)
SELECT (SELECT count(*) FROM gone WHERE status <> 'DEAD') AS completed,
       (SELECT count(*) FROM gone WHERE status = 'DEAD') AS dead,
       (SELECT count(*) FROM seen) AS scanned,
       (SELECT signal FROM seen ORDER BY signal DESC LIMIT 1) AS last_scanned;

-- name: delete_expired_requests
-- Deletes one batch, and returns where to continue. The index covers all groups, whose retention periods can differ.
WITH seen AS MATERIALIZED (
    SELECT ctid AS place, group_name, arrived_at FROM signal_requests
     WHERE timezone('UTC', arrived_at) > timezone('UTC', :after::timestamptz)
       AND timezone('UTC', arrived_at) < timezone('UTC', now() - :retention_ms * interval '1 ms')
     ORDER BY timezone('UTC', arrived_at) LIMIT :limit
), deleted AS (
    DELETE FROM signal_requests WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM signal_requests
         WHERE ctid = ANY (ARRAY(SELECT place FROM seen WHERE group_name = :group_name)) FOR UPDATE SKIP LOCKED))
)
SELECT max(arrived_at) AS last_scanned FROM seen HAVING count(*) = :limit;
