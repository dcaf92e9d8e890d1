-- name: claim
-- Claims retries up to their reserved share, then fresh signals, and then more retries if capacity remains.
--
-- This is the only statement that is a template. ClaimVariant keeps the marked lines that apply, and fills in the words
-- in braces. Planning a claim takes longer than running it, so it always uses a generic plan. That plan would be
-- worse if the limits and the optional conditions depended on parameters.
--
-- The clock is read in a separate query so that its result can be used in the index scan. now() would return the start
-- time of the transaction, which is stale if the transaction had to wait.
WITH RECURSIVE clock AS MATERIALIZED (SELECT clock_timestamp() AS at),
-- The caller has already excluded the sources that it believes are paused. If the pauses have changed, nothing is
-- claimed, and the caller tries again. A pause therefore applies to every claim that starts after it is committed.
pauses AS MATERIALIZED (
    SELECT sources, sources @> :paused::text[] AND sources <@ :paused::text[] AS unchanged
      FROM (SELECT coalesce(array_agg(source), '{}') AS sources FROM delivery_pauses WHERE group_name = :group_name) p),
-- The sources that are scanned separately, so that a backlog in other sources does not slow the scan. They are either
-- named, or listed with a loose index scan. The first LIMIT only tells the planner the length of the array.
chosen AS (SELECT unnest(:sources::text[]) COLLATE "C" AS source LIMIT {sources}),                 -- if NAMED_SOURCES
chosen AS (                                                                                        -- if LIST_SOURCES
    (SELECT source FROM deliveries WHERE group_name = :group_name AND NOT held                     -- if LIST_SOURCES
        AND status IN ('QUEUED', 'FAILED', 'PROCESSING') ORDER BY source LIMIT 1)                  -- if LIST_SOURCES
    UNION ALL SELECT (                                                                             -- if LIST_SOURCES
     SELECT source FROM deliveries WHERE group_name = :group_name AND NOT held                     -- if LIST_SOURCES
        AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND source > c.source                     -- if LIST_SOURCES
      ORDER BY source LIMIT 1) FROM chosen c WHERE c.source IS NOT NULL),                          -- if LIST_SOURCES
-- The next two queries lock due rows lazily, as they are read. Retries and first attempts use separate indexes, so a
-- backlog in one does not slow scans of the other.
--
-- For each ordering key, only the first pending signal is claimed, and only if no other is being processed. A signal
-- whose claim has expired still counts as being processed, so it goes first, even ahead of an earlier signal that has
-- been retried manually in the meantime.
--
-- The low-water mark uses a row comparison. With a plain time range, the planner would underestimate the row count and
-- sort the rows instead of reading the index in order. For the same reason, coalesce hides the condition on the source.
-- The size condition also matches a row whose signal was deleted manually, so that the claim can delete the row. FOR
-- UPDATE would conflict with the FOR KEY SHARE lock that intake takes, and the row would be skipped.
due_retries AS MATERIALIZED (
    SELECT d.* FROM chosen c CROSS JOIN LATERAL (                                                  -- if EACH_SOURCE
    SELECT d.ctid AS place, d.signal, d.due_at, d.status, d.arrival
      FROM deliveries d
     WHERE d.group_name = :group_name AND d.status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT d.held
       AND (d.due_at, d.arrival) >= (coalesce(:retries_from::timestamptz, '-infinity'), 0)
       AND d.attempt > 0                                                                           -- if ONE_SCAN
       AND d.source = c.source AND least(d.attempt, 1) = 1                                         -- if EACH_SOURCE
       AND d.signal <> ALL (:excluded::uuid[])                                                     -- if EXCLUDE_IDS
       AND coalesce((SELECT octet_length(body) FROM signals WHERE id = d.signal), 0) <= :max_bytes -- if SKIP_LARGER
       AND coalesce(d.source <> ALL (:sources::text[]), false)                                     -- if SKIP_SOURCES
       AND d.due_at <= (SELECT at FROM clock) AND (SELECT unchanged FROM pauses)
       AND (d.ordering_key IS NULL OR d.status = 'PROCESSING' OR NOT (
            EXISTS (SELECT FROM deliveries e
                     WHERE e.group_name = d.group_name AND e.source = d.source AND e.ordering_key = d.ordering_key
                       AND e.arrival < d.arrival AND e.status IN ('QUEUED', 'FAILED', 'PROCESSING'))
            OR EXISTS (SELECT FROM deliveries e
                        WHERE e.group_name = d.group_name AND e.source = d.source AND e.ordering_key = d.ordering_key
                          AND e.arrival > d.arrival AND e.status = 'PROCESSING')))
     ORDER BY d.due_at {direction}, d.arrival {direction} LIMIT {limit} FOR NO KEY UPDATE OF d SKIP LOCKED
    ) AS d                                                                                         -- if EACH_SOURCE
     WHERE coalesce(c.source <> ALL (:sources::text[]), false)                                     -- if LIST_SOURCES
     ORDER BY d.due_at {direction}, d.arrival {direction} LIMIT {limit}                            -- if EACH_SOURCE
),
due_fresh AS MATERIALIZED (
    SELECT d.* FROM chosen c CROSS JOIN LATERAL (                                                  -- if EACH_SOURCE
    SELECT d.ctid AS place, d.signal, d.due_at, d.status, d.arrival
      FROM deliveries d
     WHERE d.group_name = :group_name AND d.status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT d.held
       AND (d.due_at, d.arrival) >= (coalesce(:fresh_from::timestamptz, '-infinity'), 0)
       AND d.attempt = 0                                                                           -- if ONE_SCAN
       AND d.source = c.source AND least(d.attempt, 1) = 0                                         -- if EACH_SOURCE
       AND d.signal <> ALL (:excluded::uuid[])                                                     -- if EXCLUDE_IDS
       AND coalesce((SELECT octet_length(body) FROM signals WHERE id = d.signal), 0) <= :max_bytes -- if SKIP_LARGER
       AND coalesce(d.source <> ALL (:sources::text[]), false)                                     -- if SKIP_SOURCES
       AND d.due_at <= (SELECT at FROM clock) AND (SELECT unchanged FROM pauses)
       AND (d.ordering_key IS NULL OR d.status = 'PROCESSING' OR NOT (
            EXISTS (SELECT FROM deliveries e
                     WHERE e.group_name = d.group_name AND e.source = d.source AND e.ordering_key = d.ordering_key
                       AND e.arrival < d.arrival AND e.status IN ('QUEUED', 'FAILED', 'PROCESSING'))
            OR EXISTS (SELECT FROM deliveries e
                        WHERE e.group_name = d.group_name AND e.source = d.source AND e.ordering_key = d.ordering_key
                          AND e.arrival > d.arrival AND e.status = 'PROCESSING')))
     ORDER BY d.due_at {direction}, d.arrival {direction} LIMIT {limit} FOR NO KEY UPDATE OF d SKIP LOCKED
    ) AS d                                                                                         -- if EACH_SOURCE
     WHERE coalesce(c.source <> ALL (:sources::text[]), false)                                     -- if LIST_SOURCES
     ORDER BY d.due_at {direction}, d.arrival {direction} LIMIT {limit}                            -- if EACH_SOURCE
),
fresh AS MATERIALIZED (
    TABLE due_fresh LIMIT :max - (SELECT count(*) FROM (TABLE due_retries LIMIT :retry_share) AS share)),
due AS MATERIALIZED (
    SELECT *, row_number() OVER () AS n
      FROM (TABLE due_retries LIMIT least(:max_retries, :max - (SELECT count(*) FROM fresh))) AS d
     UNION ALL
    SELECT *, row_number() OVER () AS n FROM fresh),
-- Body sizes are summed before any body is read. The running total alternates between fresh signals and retries, so
-- that both get a share of the size limit. A row without a size belongs to a signal that was deleted manually, and is
-- deleted too.
sized AS MATERIALIZED (
    SELECT *, sum(size) FILTER (WHERE size = coalesce(:exact_size::int, size))
                  OVER (ORDER BY n, random() ROWS UNBOUNDED PRECEDING) AS total
      FROM (SELECT *, (SELECT octet_length(s.body) FROM signals s WHERE s.id = due.signal) AS size
              FROM due OFFSET 0) AS d),
given AS MATERIALIZED (SELECT * FROM sized WHERE size = coalesce(:exact_size::int, size) AND total <= :max_bytes),
stray AS (DELETE FROM deliveries d WHERE d.ctid = ANY (ARRAY(SELECT place FROM sized WHERE size IS NULL))),
-- Rows are updated by ctid, passed as an array. The planner assumes that arrays are short, so it never chooses a
-- sequential scan, regardless of the table statistics. A row that is modified concurrently may be missed, but it stays
-- due and the next claim finds it.
claimed AS (
    UPDATE deliveries d
       SET status = 'PROCESSING', attempt = d.attempt + 1, claimed_by = :owner, claimed_term = :term,
           claimed_at = clock_timestamp(),
           due_at = clock_timestamp() + interval '1 ms'
               * coalesce((:source_leases_ms::bigint[])[array_position(:lease_sources::text[], d.source)], :lease_ms),
           past = CASE WHEN d.status = 'PROCESSING' THEN
               CASE WHEN jsonb_array_length(d.past) >= 50 THEN d.past - 0 ELSE d.past END
               || jsonb_build_array(jsonb_build_object('attempt', d.attempt, 'by', d.claimed_by, 'term', d.claimed_term,
                  'from', d.claimed_at, 'to', d.due_at, 'outcome', 'lost', 'detail', 'no outcome was reported'))
               ELSE d.past END
     WHERE d.ctid = ANY (ARRAY(SELECT place FROM given))
    RETURNING d.signal, d.attempt, d.ordering_key, d.arrival, d.retried_at, d.replay)
SELECT s.id, c.attempt, s.source, s.key, c.ordering_key, s.content_type, s.traceparent, s.tracestate,
       s.headers, s.json, s.received_at, c.replay,
       -- LargeBodies reads the bodies of a large batch after the commit.
       CASE WHEN (SELECT max(total) FROM given) <= :inline_bytes THEN s.body END AS body,
       (1000 * extract(epoch FROM clock.at - s.received_at))::bigint AS age_millis,
       (1000 * extract(epoch FROM clock.at - greatest(s.received_at, c.retried_at)))::bigint AS tried_millis,
       (SELECT count(*) FROM given WHERE status = 'PROCESSING') AS lost,
       (1000 * extract(epoch FROM clock.at - (SELECT min(due_at) FROM given)))::bigint AS late_millis,
       (SELECT size FROM sized WHERE size IS NOT NULL AND total > :max_bytes ORDER BY total LIMIT 1) AS next_size,
       EXISTS (SELECT FROM sized WHERE size IS NULL) AS stray,
       (SELECT sources FROM pauses WHERE NOT unchanged) AS changed_pauses
  FROM clock LEFT JOIN (claimed c JOIN signals s ON s.id = c.signal) ON true
 ORDER BY c.arrival;
