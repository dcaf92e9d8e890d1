-- The statements that extend claims and record their outcomes. Each joins the claim handles (i) to the deliveries (d)
-- that they still hold.
--
-- The group and status come from a subquery that the planner cannot flatten, which stops it from using column
-- statistics for them. If the statistics were collected while nothing was claimed, the planner would expect no rows and
-- compare every claimed signal with every handle.
--
-- The attempt history in past keeps 50 entries, so that the row of a signal that fails for days does not grow without
-- bound.
--
-- The details are sent as UTF-8 bytes, because PostgreSQL rejects a text parameter that has no equivalent in the
-- database's encoding. Unless that encoding accepts every character, bytes outside ASCII are stored as octal escapes.
-- encode also doubles each backslash, which replace undoes.

-- name: select_held_claims
SELECT d.signal, i.n
  FROM deliveries d,
       (SELECT *, :group_name::text AS group_name, 'PROCESSING' AS status
          FROM unnest(:signals::uuid[], :owners::text[], :attempts::int[])
               WITH ORDINALITY AS h (signal, owner, attempt, n) OFFSET 0) AS i
 WHERE d.signal = i.signal AND d.group_name = i.group_name AND d.status = i.status
   AND d.claimed_by = i.owner AND d.attempt = i.attempt;

-- name: extend
UPDATE deliveries e SET due_at = greatest(e.due_at, clock_timestamp() + :lease_ms * interval '1 ms')
  FROM (SELECT d.signal, i.n
          FROM deliveries d,
               (SELECT *, :group_name::text AS group_name, 'PROCESSING' AS status
                  FROM unnest(:signals::uuid[], :owners::text[], :attempts::int[])
                       WITH ORDINALITY AS h (signal, owner, attempt, n) OFFSET 0) AS i
         WHERE d.signal = i.signal AND d.group_name = i.group_name AND d.status = i.status
           AND d.claimed_by = i.owner AND d.attempt = i.attempt
           FOR NO KEY UPDATE OF d) AS held
 WHERE e.signal = held.signal
RETURNING held.n;

-- name: extend_unlocked
-- Skips rows that are locked because their outcome is being recorded. Waiting for such a row while holding locks on
-- others could cause a deadlock.
UPDATE deliveries e
   SET due_at = greatest(e.due_at, clock_timestamp() + interval '1 ms'
           * coalesce((:source_leases_ms::bigint[])[array_position(:lease_sources::text[], e.source)], :lease_ms))
  FROM (SELECT d.signal, i.n
          FROM deliveries d,
               (SELECT *, :group_name::text AS group_name, 'PROCESSING' AS status
                  FROM unnest(:signals::uuid[], :owners::text[], :attempts::int[])
                       WITH ORDINALITY AS h (signal, owner, attempt, n) OFFSET 0) AS i
         WHERE d.signal = i.signal AND d.group_name = i.group_name AND d.status = i.status
           AND d.claimed_by = i.owner AND d.attempt = i.attempt
           FOR NO KEY UPDATE OF d SKIP LOCKED) AS held
 WHERE e.signal = held.signal
RETURNING held.n;

-- name: complete
-- Records successful deliveries. This common case has its own statement, because settle is 20% slower per row.
UPDATE deliveries d
   SET status = 'COMPLETED', finished_at = clock_timestamp(), detail = i.detail
  FROM (SELECT *, :group_name::text AS group_name, 'PROCESSING' AS status,
               CASE WHEN getdatabaseencoding() IN ('UTF8', 'SQL_ASCII') THEN convert_from(utf8, 'UTF8')
                    ELSE left(replace(encode(utf8, 'escape'), repeat(chr(92), 2), chr(92)), 500) END AS detail
          FROM unnest(:signals::uuid[], :owners::text[], :attempts::int[], :details::bytea[])
               WITH ORDINALITY AS h (signal, owner, attempt, utf8, n) OFFSET 0) AS i
 WHERE d.signal = i.signal AND d.group_name = i.group_name AND d.status = i.status
   AND d.claimed_by = i.owner AND d.attempt = i.attempt;

-- name: unblock_after_completed
-- Follows complete in the same round trip, and does the work of already_settled and unblock_next. It returns the claims
-- that are now completed, each with the earliest due time of the signals that it has unblocked.
WITH completed AS MATERIALIZED (
    SELECT i.n, d.source, d.ordering_key
      FROM deliveries d,
           (SELECT *, :group_name::text AS group_name, 'COMPLETED' AS status
              FROM unnest(:signals::uuid[], :owners::text[], :attempts::int[])
                   WITH ORDINALITY AS h (signal, owner, attempt, n) OFFSET 0) AS i
     WHERE d.signal = i.signal AND d.group_name = i.group_name AND d.status = i.status
       AND d.claimed_by = i.owner AND d.attempt = i.attempt),
unblocked AS (
    UPDATE deliveries d SET held = false
     WHERE d.held AND d.signal = ANY (ARRAY(
           SELECT (SELECT e.signal FROM deliveries e
                    WHERE e.group_name = :group_name AND e.source = c.source AND e.ordering_key = c.ordering_key
                      AND e.status IN ('QUEUED', 'FAILED', 'PROCESSING')
                    ORDER BY e.arrival LIMIT 1)
             FROM completed c WHERE c.ordering_key IS NOT NULL))
    RETURNING d.due_at)
SELECT n, (SELECT min(due_at) FROM unblocked) AS due_at FROM completed;

-- name: limit_lock_wait
-- Precedes the completions that a claim records. If another transaction has locked one of their rows, the claim gives
-- them up and runs alone, because all signals of its target would otherwise wait.
SELECT set_config('lock_timeout', '50ms', true) FOR KEY SHARE;

-- name: settle
-- Records all outcomes other than completion. A signal that is requeued without a delay keeps its position in the
-- queue, so a fresh signal's due time is reset to when it was received. Using the claim time would make it look like
-- the newest signal, and circuit breaker probes would pick it instead of the signals that really are newest.
UPDATE deliveries d
   SET status = CASE WHEN i.outcome <> 'GIVEN_BACK' THEN i.outcome
                     WHEN d.attempt = 1 THEN 'QUEUED' ELSE 'FAILED' END,
       attempt = CASE i.outcome WHEN 'GIVEN_BACK' THEN d.attempt - 1 ELSE d.attempt END,
       claimed_by = CASE WHEN i.outcome <> 'GIVEN_BACK' THEN d.claimed_by END,
       claimed_term = CASE WHEN i.outcome <> 'GIVEN_BACK' THEN d.claimed_term END,
       claimed_at = CASE WHEN i.outcome <> 'GIVEN_BACK' THEN d.claimed_at END,
       due_at = CASE i.outcome
           WHEN 'FAILED' THEN clock_timestamp() + i.delay_ms * interval '1 ms'
           WHEN 'GIVEN_BACK' THEN CASE
               WHEN i.delay_ms > 0 THEN clock_timestamp() + i.delay_ms * interval '1 ms'
               WHEN d.attempt > 1 THEN d.claimed_at
               ELSE least(d.claimed_at, (SELECT received_at FROM signals WHERE id = d.signal)) END
           ELSE d.due_at END,
       finished_at = CASE i.outcome WHEN 'DEAD' THEN clock_timestamp() END,
       detail = CASE WHEN i.outcome <> 'GIVEN_BACK' THEN i.detail ELSE d.detail END,
       past = CASE i.outcome WHEN 'FAILED' THEN
           CASE WHEN jsonb_array_length(d.past) >= 50 THEN d.past - 0 ELSE d.past END
           || jsonb_build_array(jsonb_build_object('attempt', d.attempt, 'by', d.claimed_by, 'term', d.claimed_term,
              'from', d.claimed_at, 'to', clock_timestamp(), 'outcome', 'failed', 'detail', i.detail))
           ELSE d.past END
  FROM (SELECT *, :group_name::text AS group_name, 'PROCESSING' AS status, :term::bigint AS term,
               :instance::text AS leader,
               CASE WHEN getdatabaseencoding() IN ('UTF8', 'SQL_ASCII') THEN convert_from(utf8, 'UTF8')
                    ELSE left(replace(encode(utf8, 'escape'), repeat(chr(92), 2), chr(92)), 500) END AS detail
          FROM unnest(:signals::uuid[], :owners::text[], :attempts::int[], :outcomes::text[], :delays_ms::bigint[],
                      :details::bytea[])
               WITH ORDINALITY AS h (signal, owner, attempt, outcome, delay_ms, utf8, n) OFFSET 0) AS i
 WHERE d.signal = i.signal AND d.group_name = i.group_name AND d.status = i.status
   AND d.claimed_by = i.owner AND d.attempt = i.attempt
   AND (i.term IS NULL OR d.claimed_term = i.term OR d.claimed_by = i.leader)
RETURNING i.n, CASE WHEN d.finished_at IS NOT NULL THEN d.ordering_key END AS ended_key, d.source, d.due_at;

-- name: already_settled
-- Finds claims whose outcome is already recorded, as happens when a report is repeated after a lost response.
SELECT i.n
  FROM (SELECT *, :group_name::text AS group_name
          FROM unnest(:signals::uuid[], :owners::text[], :attempts::int[], :outcomes::text[])
               WITH ORDINALITY AS h (signal, owner, attempt, outcome, n) OFFSET 0) AS i
  JOIN deliveries d ON d.signal = i.signal AND d.group_name = i.group_name
 WHERE (d.status = i.outcome AND d.claimed_by = i.owner AND d.attempt = i.attempt)
    OR (i.outcome = 'FAILED' AND d.past @> jsonb_build_array(
            jsonb_build_object('attempt', i.attempt, 'by', i.owner, 'outcome', 'failed')));

-- name: unblock_next
-- Unblocks the first pending signal of each ordering key. This is a separate statement so that it sees signals that
-- arrived while their predecessor was locked.
UPDATE deliveries d SET held = false
  FROM unnest(:sources::text[], :ordering_keys::text[]) AS k (source, ordering_key)
 CROSS JOIN LATERAL (
       SELECT e.signal FROM deliveries e
        WHERE e.group_name = :group_name AND e.source = k.source AND e.ordering_key = k.ordering_key
          AND e.status IN ('QUEUED', 'FAILED', 'PROCESSING')
        ORDER BY e.arrival LIMIT 1) AS first
 WHERE d.signal = first.signal AND d.held RETURNING d.due_at;

-- name: select_bodies
SELECT s.id, s.body FROM (SELECT) route, signals s WHERE s.id = ANY (:signals::uuid[]) FOR KEY SHARE OF route;

-- name: select_body_part
-- Deleting a signal erases its body, which must not be mistaken for the end of the body.
SELECT substring(s.body FROM :offset::int + 1 FOR :length::int) AS part
  FROM (SELECT) route, signals s JOIN deliveries d ON d.signal = s.id
 WHERE s.id = :signal::uuid AND d.status <> 'DELETED' FOR KEY SHARE OF route;
