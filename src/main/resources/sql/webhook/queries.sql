-- The read-only statements behind the API and the metrics.

-- name: select_time_since_queued
SELECT s.source, (1000 * extract(epoch FROM clock_timestamp() - greatest(s.received_at, d.retried_at)))::bigint
  FROM signals s
  JOIN deliveries d ON d.signal = s.id
 WHERE s.id = :id AND s.group_name = :group_name;

-- name: select_traffic
-- Counts recent signals by source and minute. The first 48 bits (12 hexadecimal digits) of a signal ID are its
-- timestamp in milliseconds, so the query finds the newest deliveries by primary key and never reads the signals table.
SELECT coalesce(json_agg(m), '[]') FROM (
    SELECT source,
           to_timestamp(('x' || left(replace(signal::text, '-', ''), 12))::bit(48)::bigint / 60000 * 60)
               AS minute,
           count(*) AS received, count(*) FILTER (WHERE status = 'COMPLETED') AS completed,
           count(*) - count(finished_at) AS open,
           max(finished_at) FILTER (WHERE status = 'COMPLETED') AS "completedAt",
           max(claimed_at) FILTER (WHERE status IN ('FAILED', 'DEAD')) AS "failedAt"
      FROM (SELECT * FROM deliveries WHERE group_name = :group_name AND signal > :since
             ORDER BY signal DESC LIMIT 50000) d
     GROUP BY 1, 2 ORDER BY 2, 1) m;

-- name: count_queue
-- Each subquery scans an index in order and stops at a limit, so the cost does not grow with the tables. The limit is
-- QueueCounts.MAX_COUNT. It is not a parameter, because the generic plan would then depend on the table size.
WITH clock AS MATERIALIZED (SELECT clock_timestamp() AS at),
-- The second signal of an ordering key counts as held even if it is not marked; see intake.sql.
first AS MATERIALIZED (
    SELECT status, due_at, ordering_key IS NOT NULL AND EXISTS (
           SELECT FROM deliveries e
            WHERE e.group_name = d.group_name AND e.source = d.source AND e.ordering_key = d.ordering_key
              AND e.arrival < d.arrival AND e.status IN ('QUEUED', 'FAILED', 'PROCESSING')) AS blocked
      FROM deliveries d
     WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held
       AND attempt = 0 ORDER BY due_at, arrival LIMIT 10000),
again AS MATERIALIZED (
    SELECT status, due_at FROM deliveries
     WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held
       AND attempt > 0 ORDER BY due_at, arrival LIMIT 10000),
ordered AS MATERIALIZED (
    SELECT held FROM deliveries
     WHERE group_name = :group_name AND ordering_key IS NOT NULL AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
     ORDER BY source, ordering_key, arrival LIMIT 10000),
dead AS MATERIALIZED (
    SELECT 1 FROM deliveries WHERE group_name = :group_name AND status = 'DEAD' ORDER BY signal LIMIT 10000),
waiting AS MATERIALIZED (
    SELECT w.*, w.due_at <= clock.at AS due
      FROM (SELECT status, due_at FROM first WHERE NOT blocked UNION ALL TABLE again) AS w CROSS JOIN clock)
SELECT (SELECT count(*) FROM waiting WHERE status = 'QUEUED') AS queued,
       (SELECT count(*) FROM waiting WHERE status = 'FAILED') AS failed,
       (SELECT count(*) FROM waiting WHERE status = 'PROCESSING' AND NOT due) AS processing,
       (SELECT count(*) FROM waiting WHERE status = 'PROCESSING' AND due) AS expired_claims,
       least(10000, (SELECT count(*) FROM ordered WHERE held) + (SELECT count(*) FROM first WHERE blocked)) AS held,
       (SELECT count(*) FROM dead) AS dead,
       (SELECT coalesce(greatest(0, 1000 * extract(epoch FROM clock.at - (SELECT min(due_at) FROM waiting))), 0)
          FROM clock)::bigint AS oldest_due_millis;

-- name: sample_instances
WITH members AS MATERIALIZED (
    SELECT started_at, last_heartbeat_at, stale AND candidacy <> 'draining' AS lost
      FROM instances WHERE group_name = :group_name LIMIT 10000),
missing AS (
    SELECT sum(change) OVER (ORDER BY at DESC, change ROWS UNBOUNDED PRECEDING) AS instances
      FROM (SELECT started_at AS at, -1 AS change FROM members
             UNION ALL SELECT last_heartbeat_at, 1 FROM members WHERE lost) AS changes)
SELECT (SELECT count(*) FROM members) AS instances,
       (SELECT coalesce(greatest(0, max(instances)), 0) FROM missing) AS stale,
       (SELECT least(coalesce(sum(connections_max), 0), 1000000)
          FROM instances WHERE NOT stale) AS connections_demanded,
       (SELECT least(nullif(r.rolconnlimit, -1), nullif(d.datconnlimit, -1), current_setting('max_connections')::int
                   - current_setting('superuser_reserved_connections')::int
                   - coalesce(current_setting('reserved_connections', true)::int, 0))
          FROM pg_roles r, pg_database d
         WHERE r.rolname = session_user AND d.datname = current_database()) AS connections_available;

-- name: select_failures
-- Counts the failed attempts since the last successful delivery, and finds out whether one of them is a minute old and
-- has yet to be retried successfully. No index covers completed signals, so the query looks for that delivery where the
-- dispatcher is working: among the newest signals, before the latest failure, and before the oldest waiting signal.
-- Without failures, it does not look at all. It also counts the dead letters of any age, up to QueueCounts.MAX_COUNT.
WITH troubled AS MATERIALIZED (
    (SELECT signal, status, past, finished_at, claimed_at FROM deliveries
      WHERE group_name = :group_name AND status = 'FAILED' ORDER BY signal DESC LIMIT 50)
     UNION ALL
    (SELECT signal, status, past, finished_at, claimed_at FROM deliveries
      WHERE group_name = :group_name AND status = 'DEAD' ORDER BY signal DESC LIMIT 50)),
failures AS MATERIALIZED (
    SELECT (attempt ->> 'to')::timestamptz AS at, status FROM troubled, jsonb_array_elements(past) AS attempt
     WHERE status = 'FAILED' AND attempt ->> 'outcome' = 'failed'
     UNION ALL
    SELECT finished_at, status FROM troubled WHERE finished_at > statement_timestamp() - interval '10 minutes'),
anchors (signal) AS (
    SELECT 'ffffffff-ffff-ffff-ffff-ffffffffffff'::uuid
     UNION ALL (SELECT signal FROM troubled ORDER BY claimed_at DESC NULLS LAST LIMIT 1)
     UNION ALL (SELECT signal FROM deliveries
                 WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held
                   AND attempt = 0 ORDER BY due_at, arrival LIMIT 1))
SELECT count(*) AS failures,
       coalesce(bool_or(status = 'FAILED' AND at < statement_timestamp() - interval '1 minute'), false) AS persistent,
       (SELECT count(*) FROM (SELECT FROM deliveries WHERE group_name = :group_name AND status = 'DEAD'
                               ORDER BY signal LIMIT 10000) AS dead_letters) AS dead
  FROM failures
 WHERE at > (SELECT coalesce(max(d.finished_at), '-infinity') FROM anchors CROSS JOIN LATERAL (
                    SELECT group_name, status, finished_at FROM deliveries
                     WHERE signal < anchors.signal ORDER BY signal DESC LIMIT 2000) AS d
              WHERE d.group_name = :group_name AND d.status = 'COMPLETED');

-- name: select_oldest_waiting
-- Finds how long the oldest signal has been waiting since it was stored or retried manually. A signal that is held is
-- younger than the one that it waits for.
SELECT coalesce(greatest(0, 1000 * extract(epoch FROM clock_timestamp() - min(greatest(s.received_at, d.retried_at)))),
                0)::bigint
  FROM ((SELECT signal, retried_at FROM deliveries
          WHERE group_name = :group_name AND status = 'FAILED' ORDER BY signal LIMIT 1)
         UNION ALL
        (SELECT signal, retried_at FROM deliveries
          WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held
            AND attempt = 0 ORDER BY due_at, arrival LIMIT 1)
         UNION ALL
        (SELECT signal, retried_at FROM deliveries
          WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held
            AND attempt > 0 AND due_at <= statement_timestamp() ORDER BY due_at, arrival LIMIT 1)) AS d
  JOIN signals s ON s.id = d.signal;

-- name: select_sources
-- Lists the sources of the stored signals, with one index lookup for each.
WITH RECURSIVE found (source) AS (
    SELECT min(source) FROM signals WHERE group_name = :group_name
     UNION ALL
    SELECT (SELECT min(source) FROM signals s WHERE s.group_name = :group_name AND s.source > found.source)
      FROM found WHERE found.source IS NOT NULL)
SELECT source FROM found WHERE source IS NOT NULL LIMIT :limit;
