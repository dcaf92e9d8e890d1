-- The statements that find signals. scan is the only one that evaluates a filter, for lists, counts and operations.

-- name: scan
-- Visits deliveries, newest first, and finds those that match. No index covers completed signals or their content,
-- because it would slow down every webhook. The cost of a row depends on its body, so the statement limits its own
-- duration: once the time is up, the following rows get a null result, which quickly reaches the limit.
--
-- The result has one row per status, or a single row without a status if nothing matches. A row per signal would fill
-- the instance's heap, and the garbage collections would delay webhooks.
--
-- The statement is planned for its actual values, so a criterion that is null has no effect on the plan. A sort would
-- have to read all rows before it returns the first.
SELECT set_config('enable_sort', 'off', true), set_config('jit', 'off', true) FOR KEY SHARE;
WITH body_conditions AS MATERIALIZED (
    SELECT path::text[], ARRAY[to_jsonb(string), literal] AS accepted
      FROM unnest(:body_paths::text[], :body_strings::text[], :body_literals::jsonb[]) AS b (path, string, literal)),
found AS MATERIALIZED (SELECT * FROM (
    SELECT d.signal, d.status, d.attempt, d.arrival,
           CASE WHEN clock_timestamp() <= (SELECT clock_timestamp() + :time_limit_ms * interval '1 ms') THEN (
               d.group_name = :group_name
               AND (:status::text IS NULL OR d.status = :status)
               AND (:source::text IS NULL OR d.source = :source)
               AND (:error::text IS NULL OR strpos(coalesce(d.detail, ''), :error) > 0)
               AND (:exact_error::text IS NULL OR coalesce(d.detail, '') = :exact_error)
               AND (:completed_after::timestamptz IS NULL
                    OR d.status = 'COMPLETED' AND d.finished_at >= :completed_after)
               AND (:completed_before::timestamptz IS NULL
                    OR d.status = 'COMPLETED' AND d.finished_at < :completed_before)
               AND (:attempted_before::timestamptz IS NULL
                    OR coalesce(d.claimed_at, d.retried_at, '-infinity') < :attempted_before)
               -- This follows from the condition on received_at, and spares older signals the lookup.
               AND (:received_after::timestamptz IS NULL OR coalesce(d.finished_at >= :received_after, true))
               AND (:changed_before::timestamptz IS NULL OR :changed_before > coalesce(
                    d.finished_at, greatest(d.retried_at, d.claimed_at, (d.past -> -1 ->> 'to')::timestamptz),
                    (SELECT received_at FROM signals WHERE id = d.signal)))
               AND (NOT :reads_signal OR (SELECT
                    (:key::text IS NULL OR s.key = :key)
                    AND (:received_after::timestamptz IS NULL OR s.received_at >= :received_after)
                    AND (:received_before::timestamptz IS NULL OR s.received_at < :received_before)
                    AND (cardinality(:header_names::text[]) = 0 OR NOT EXISTS (
                         SELECT FROM unnest(:header_names::text[], :header_values::text[]) AS h (name, value)
                          WHERE strpos(concat(s.headers, s.content_type), h.value) = 0 OR NOT EXISTS (
                                SELECT FROM string_to_table(
                                       concat(s.headers, 'Content-Type: ' || s.content_type), chr(10)) AS line
                                 WHERE substr(line, length(h.name) + 3) = h.value
                                   AND lower(split_part(line, ': ', 1) COLLATE "C") = h.name)))
                    -- A body is parsed only if it contains the values, or Unicode escapes that could spell them.
                    AND (cardinality(:body_paths::text[]) = 0
                         OR (s.body LIKE ALL (:body_patterns::bytea[])
                             AND (cardinality(:number_patterns::text[]) = 0
                                  OR encode(s.body, 'escape') COLLATE "C" ~ ALL (:number_patterns::text[]))
                             OR s.body LIKE :escape_pattern::bytea)
                            AND NOT EXISTS (
                                SELECT FROM body_conditions b
                                 WHERE (incumbent_body_values(s.body, b.path) && b.accepted) IS NOT TRUE))
                    FROM signals s WHERE s.id = d.signal))) IS TRUE END AS matches
      FROM deliveries d
     WHERE (:before::uuid IS NULL OR d.signal < :before)
       AND (:candidates::uuid[] IS NULL OR d.signal = ANY (:candidates))
       -- Failed and dead-lettered signals have an index in this order.
       AND (coalesce(:status::text, '') NOT IN ('FAILED', 'DEAD') OR d.group_name = :group_name AND d.status = :status)
     ORDER BY d.signal DESC) AS visited
     -- The additional row shows whether there are more.
     WHERE matches IS NOT FALSE LIMIT :limit + 1),
remainder AS MATERIALIZED (
    SELECT coalesce((SELECT signal FROM found WHERE matches IS NULL ORDER BY signal DESC LIMIT 1),
                    (SELECT signal FROM found ORDER BY signal DESC OFFSET :limit)) AS newest)
SELECT r.newest AS next, f.status, count(f.signal) AS count,
       string_agg(f.signal::text, ',') FILTER (WHERE :lists_signals) AS signals,
       string_agg(f.attempt::text, ',') FILTER (WHERE :lists_signals) AS attempts,
       string_agg(f.arrival::text, ',') FILTER (WHERE :lists_signals) AS arrivals
  FROM remainder r LEFT JOIN found f ON r.newest IS NULL OR f.signal > r.newest
 GROUP BY r.newest, f.status;

-- name: select_candidates
-- Uses the indexes that are not ordered by ID to find a short list of signals that includes all matches. Returns null if
-- none of them yields one.
WITH RECURSIVE sources (source) AS (
    SELECT min(source) FROM signals WHERE group_name = :group_name
     UNION ALL
    SELECT (SELECT min(source) FROM signals s WHERE s.group_name = :group_name AND s.source > sources.source)
      FROM sources WHERE source IS NOT NULL),
waiting AS MATERIALIZED (
    (SELECT signal FROM deliveries
      WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held AND attempt = 0
      ORDER BY due_at, arrival LIMIT :too_many)
     UNION ALL
    (SELECT signal FROM deliveries
      WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held AND attempt > 0
      ORDER BY due_at, arrival LIMIT :too_many)
     UNION ALL
    (SELECT signal FROM deliveries
      WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND ordering_key IS NOT NULL
      ORDER BY source, ordering_key, arrival LIMIT :too_many))
SELECT CASE
    WHEN :id::uuid IS NOT NULL THEN ARRAY[:id::uuid]
    -- The index is ordered by source and then by key, so this takes one lookup per source. A group has few sources.
    WHEN :key::text IS NOT NULL THEN ARRAY(
         SELECT s.id FROM sources CROSS JOIN LATERAL (
                SELECT id FROM signals WHERE group_name = :group_name AND source = sources.source AND key = :key
                OFFSET 0) AS s)
    WHEN :status::text IN ('QUEUED', 'PROCESSING') AND (SELECT count(*) FROM waiting) < :too_many
    THEN ARRAY(TABLE waiting)
    WHEN :source::text IS NOT NULL AND (
         SELECT count(*) FROM (SELECT FROM signals WHERE group_name = :group_name AND source = :source
                                ORDER BY key LIMIT :too_many) AS of_source) < :too_many
    THEN ARRAY(SELECT id FROM signals WHERE group_name = :group_name AND source = :source ORDER BY key LIMIT :too_many)
    END AS candidates;

-- name: select_entries
SELECT s.id, s.source, s.key, d.ordering_key, d.status, s.received_at, s.received_by, s.received_term,
       d.due_at, d.attempt, d.finished_at, d.detail
  FROM deliveries d JOIN signals s ON s.id = d.signal
 WHERE d.signal = ANY (:signals::uuid[]) AND s.id = ANY (:signals::uuid[])
 ORDER BY d.signal DESC;

-- name: select_event_types
-- Reads the event type from the first of its source's locations that has one. A location is either the lowercase name of
-- a header or a path in the body. Large bodies must not make a list time out, so the statement stops parsing in time.
SELECT s.id, (
       SELECT left(t.type, 100)
         FROM unnest(:sources::text[], :headers::text[], :paths::text[]) WITH ORDINALITY AS l (source, header, path, n)
        CROSS JOIN LATERAL (SELECT CASE
              WHEN l.header IS NOT NULL THEN (
                   SELECT min(substr(line, length(l.header) + 3)) FROM string_to_table(s.headers, chr(10)) AS line
                    WHERE lower(split_part(line, ': ', 1) COLLATE "C") = l.header)
              WHEN octet_length(s.body) <= 1048576 AND clock_timestamp() < statement_timestamp() + interval '1 s' THEN (
                   SELECT string_agg(DISTINCT value #>> '{}', ', ')
                     FROM unnest(incumbent_body_values(s.body, l.path::text[])) AS value) END OFFSET 0) AS t (type)
        WHERE l.source = s.source AND t.type <> '' ORDER BY l.n LIMIT 1) AS event_type
  FROM signals s WHERE s.id = ANY (:signals::uuid[]);

-- name: select_details
SELECT s.id, s.source, s.key, d.ordering_key, d.status, s.received_at, s.received_by, s.received_term,
       d.due_at, d.attempt, d.finished_at, d.detail, s.content_type, s.traceparent, s.tracestate, s.headers, s.json,
       s.body, d.retried_at, d.retried_by, d.claimed_by, d.claimed_term, d.claimed_at, d.past
  FROM signals s JOIN deliveries d ON d.signal = s.id
 WHERE s.id = :id AND s.group_name = :group_name;
