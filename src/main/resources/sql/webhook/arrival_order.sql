-- The statements of ArrivalOrder.

-- name: lock_sources
-- The table lock shows other instances that this is Incumbent's transaction; see lock_holders.sql.
LOCK TABLE signals IN ROW EXCLUSIVE MODE;
SELECT CASE WHEN :shared THEN pg_advisory_xact_lock_shared(id) ELSE pg_advisory_xact_lock(id) END
  FROM (SELECT) route, unnest(:sources::text[]) AS source,
       hashtextextended('incumbent arrivals ' || :group_name || ' ' || source, 0) AS id
   FOR KEY SHARE OF route;

-- name: backdate
UPDATE signals s SET received_at = i.arrived_at
  FROM unnest(:signals::uuid[], :arrival_times::timestamptz[]) AS i (signal, arrived_at)
 WHERE s.id = i.signal AND s.received_at > i.arrived_at;

-- name: delay
UPDATE deliveries SET due_at = clock_timestamp() + :delay_ms * interval '1 ms'
 WHERE signal = ANY (:signals::uuid[]) AND ordering_key IS NOT NULL AND status = 'QUEUED' AND attempt = 0;

-- name: reorder
-- Sorts the end of each ordering key's queue by time of arrival. The signals exchange their positions, each of which
-- consists of an arrival number and the held flag. A signal whose delivery has begun keeps its position. The limit keeps
-- the statement within its timeout during a large backlog.
--
-- The due time is raised to the current time, so that a signal that moves to the front is not below a low-water mark.
WITH queued AS MATERIALIZED (
    SELECT signal, (SELECT received_at FROM signals WHERE id = signal)
      FROM unnest(:ordering_keys::text[]) AS k (ordering_key) CROSS JOIN LATERAL (
           SELECT signal FROM deliveries
            WHERE group_name = :group_name AND source = :source AND ordering_key = k.ordering_key
              AND status IN ('QUEUED', 'FAILED', 'PROCESSING')
            ORDER BY arrival DESC LIMIT 20000 / cardinality(:ordering_keys::text[])) AS d),
ranked AS MATERIALIZED (
    SELECT signal, arrival, held,
           row_number() OVER (ORDER BY ordering_key, arrival) AS position,
           row_number() OVER (ORDER BY ordering_key, received_at, arrival) AS new_position
      FROM queued q CROSS JOIN LATERAL (
           SELECT ordering_key, arrival, held FROM deliveries
            WHERE signal = q.signal AND status = 'QUEUED' AND attempt = 0 FOR NO KEY UPDATE) AS d
     WHERE received_at >= :since),
-- Aggregating instead of joining keeps the cost low even if the planner underestimates the number of rows.
moves AS (
    SELECT unnest(array_agg(signal ORDER BY new_position)) AS signal,
           unnest(array_agg(arrival ORDER BY position)) AS arrival, unnest(array_agg(held ORDER BY position)) AS held
      FROM ranked WHERE position <> new_position)
UPDATE deliveries d SET arrival = m.arrival, held = m.held, due_at = greatest(d.due_at, clock_timestamp())
  FROM moves m WHERE d.signal = m.signal;
