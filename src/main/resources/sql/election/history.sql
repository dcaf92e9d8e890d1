-- The statements that query, annotate and delete past terms, gaps and instances.

-- name: select_snapshot
-- Returns one row for each instance, or a single row if there is none. Every row repeats the term.
SELECT statement_timestamp() AS now, NOT pg_is_in_recovery() AS is_primary,
       l.term, l.instance AS holder, l.hostname AS holder_hostname, l.elected_at, l.renewed_at,
       least(greatest(l.expires_at, 'epoch'), '9999-01-01') AS expires_at, l.released_at, h.lost_reason,
       1000 * extract(epoch FROM l.ttl) AS term_ttl, p.ordered_at AS paused_at, p.reason AS pause_reason,
       l.promotion_seen_at + l.promotion_wait > statement_timestamp() AS awaits_promotion,
       i.instance, i.name, i.hostname, i.version, i.address, i.started_at, i.last_heartbeat_at, i.candidacy,
       i.priority,
       1000 * extract(epoch FROM i.stale_after) AS stale_after, 1000 * extract(epoch FROM i.ttl) AS ttl,
       1000 * extract(epoch FROM i.margin) AS margin, 1000 * extract(epoch FROM i.heartbeat) AS renew,
       reported.*,
       -- This is read through JSON, because the CLI also runs this before migration 28 has added the column.
       to_jsonb(i) ->> 'work_kind' AS work_kind,
       (SELECT CASE WHEN own.lost_reason = 'expired' THEN own.lost_at END FROM leadership_history own
         WHERE own.group_name = i.group_name AND own.instance = i.instance
         ORDER BY own.term DESC LIMIT 1) AS term_expired_at,
       i.candidacy = 'ineligible' AND EXISTS (
           SELECT FROM leadership_orders o JOIN leadership_history own USING (group_name, term)
            WHERE o.group_name = i.group_name AND own.instance = i.instance AND o.refused IS NULL
              AND own.lost_at + o.stand_back > statement_timestamp()) AS in_cooldown
  FROM (SELECT) route
  LEFT JOIN leadership l ON l.group_name = :group_name
  LEFT JOIN leadership_history h ON h.group_name = l.group_name AND h.term = l.term
  LEFT JOIN leadership_orders p ON p.id = l.paused_by
  LEFT JOIN instance_metadata i ON i.group_name = :group_name
   AND (:include_stale OR statement_timestamp() - i.last_heartbeat_at <= i.stale_after)
        AND (:include_stopped OR i.candidacy <> 'draining' OR i.instance = l.instance)
  LEFT JOIN LATERAL (
       SELECT i.ride_through_obstacle, i.ride_through_state, i.ride_through_warning, i.failing_store, i.store_error
        WHERE i.candidacy = 'standing' OR i.instance = l.instance) reported ON true
 ORDER BY i.started_at, i.instance
   FOR KEY SHARE OF route;

-- name: select_work
-- Returns one row for each of the latest failures, or a single row if there is none.
SELECT statement_timestamp() AS now, l.term AS latest_term, l.elected_at, l.renewed_at, i.work,
       -- This matters only after a failure, and a frequent job has thousands of instances.
       CASE WHEN f.instance IS NOT NULL
            THEN (SELECT max(work_stable_at) FROM instance_metadata WHERE group_name = :group_name) END AS stable_at,
       f.term, f.instance, f.hostname, f.failed_at, f.cause, f.exit_code, f.quick,
       tasks.failing_tasks, tasks.failing_task_hosts,
       1000 * extract(epoch FROM i.last_heartbeat_at - i.work_started_at) AS starting_ms,
       1000 * extract(epoch FROM i.work_start_timeout) AS start_timeout_ms,
       (1000 * extract(epoch FROM f.ready_for))::bigint AS ready_ms,
       (1000 * extract(epoch FROM f.ready_afterward))::bigint AS ready_afterward_ms
  FROM (SELECT) route
  LEFT JOIN leadership l ON l.group_name = :group_name
  LEFT JOIN instance_metadata i ON i.instance = l.instance
  -- The leader's tasks whose result from the highest term is a failure. The column is missing before migration 29.
  LEFT JOIN LATERAL (
    SELECT array_agg(name ORDER BY name) AS failing_tasks, array_agg(hostname ORDER BY name) AS failing_task_hosts
      FROM (SELECT DISTINCT ON (name) name, result.failing, recent.hostname
              FROM jsonb_to_recordset(to_jsonb(i) #> '{work_tasks,tasks}') own (name text, declared boolean)
              JOIN ((SELECT o.hostname, to_jsonb(o) #> '{work_tasks,tasks}' AS tasks
                       FROM (SELECT * FROM instance_metadata
                              WHERE group_name = :group_name AND to_jsonb(i) ->> 'work_tasks' IS NOT NULL
                              ORDER BY last_heartbeat_at DESC LIMIT 100) o) recent
                    CROSS JOIN jsonb_to_recordset(recent.tasks) result (name text, term bigint, failing boolean))
                   USING (name)
             WHERE own.declared
             ORDER BY name, result.term DESC) latest
     WHERE failing) tasks ON true
  LEFT JOIN work_failures f ON f.group_name = :group_name
 ORDER BY f.failed_at DESC, f.number DESC LIMIT :limit
   FOR KEY SHARE OF route;

-- name: select_latest_term
SELECT pg_is_in_recovery() AS standby, l.term, l.instance, l.released_at IS NOT NULL AS released,
       greatest(0, floor(1000 * extract(epoch FROM least(l.expires_at, clock_timestamp() + l.ttl)
                                                 - coalesce(i.margin, '0') - clock_timestamp())))::bigint
         AS trusted_millis
  FROM (SELECT) route
  LEFT JOIN leadership l ON l.group_name = :group_name
  LEFT JOIN instance_metadata i ON i.instance = l.instance
   FOR KEY SHARE OF route;

-- name: select_history
-- Selects periods of leadership, past gaps, and the current gap. The current gap is derived from the leadership row,
-- because a gap is not stored until it ends. Each table is filtered and limited on its own, so that its index is used.
--
-- A gap is idle if it follows a term in which a job ran. An invocation that skips the job leaves a short term without a
-- run, so the nearest earlier term of any other kind decides. If the retention has deleted it, the next one decides.
-- The search is limited to a number of rows, because term numbers are not consecutive.
WITH terms AS NOT MATERIALIZED (
    SELECT term, run_started_at IS NOT NULL AS has_run,
           (run_started_at IS NULL AND lost_reason IN ('shutdown', 'unverified')
            AND lost_at - gained_at < interval '1 minute') IS NOT TRUE AS decisive
      FROM leadership_history
     WHERE group_name = :group_name)
SELECT e.kind, e.term, e.instance, hostname, began_at, ended_at, gained_reason, lost_reason, cause, cause_detail,
       seen_by, renewed_at, lost_detail, run_started_at, run_ended_at, run_outcome, run_exit_code,
       work_overran, run_leftovers_killed, 1000 * extract(epoch FROM run_timeout) AS run_timeout,
       statement_timestamp() AS now,
       e.term IN (SELECT l.term FROM leadership l WHERE l.group_name = :group_name AND l.released_at IS NULL
                     AND l.expires_at > statement_timestamp()) AS is_live,
       follows_term AND coalesce(
           (SELECT has_run
              FROM (SELECT * FROM terms t WHERE t.term <= e.term ORDER BY t.term DESC LIMIT :searched_terms) earlier
             WHERE decisive ORDER BY earlier.term DESC LIMIT 1),
           (SELECT has_run
              FROM (SELECT * FROM terms t WHERE t.term >= e.term ORDER BY t.term LIMIT :searched_terms) later
             WHERE decisive ORDER BY later.term LIMIT 1),
           false) AS idle,
       (SELECT h.lost_reason FROM leadership_history h LEFT JOIN instance_metadata i USING (instance)
         WHERE e.kind = 'gap' AND h.group_name = :group_name AND h.term = e.term
           AND h.lost_reason <> 'expired' AND h.lost_at <= e.began_at
           AND e.began_at <= coalesce(e.renewed_at + i.ttl, 'infinity')) AS release_reason,
       greatest(0, extract(epoch FROM coalesce(ended_at, statement_timestamp()) - began_at))
           ::double precision AS seconds
  FROM (
      (SELECT 'leadership' AS kind, term, instance, hostname, gained_at AS began_at,
              lost_at AS ended_at, gained_reason,
              lost_reason, NULL::text AS cause, NULL::text AS cause_detail, NULL::text AS seen_by,
              NULL::timestamptz AS renewed_at, coalesce(lost_detail, ordered) AS lost_detail,
              '-infinity'::timestamptz AS gap_from, false AS follows_term,
              run_started_at, run_ended_at, run_outcome, run_exit_code, work_overran, run_leftovers_killed, run_timeout
         FROM leadership_history h
         LEFT JOIN LATERAL (
              SELECT format('operator command %s, %s', o.id,
                            concat_ws(': ', concat_ws(' to ', o.action, o.instance), o.reason)) AS ordered
                FROM leadership_orders o
               WHERE o.group_name = h.group_name AND o.term = h.term AND o.refused IS NULL
                 AND o.action IN ('step-down', 'transfer') AND h.lost_reason = 'stepped_down'
               ORDER BY o.id LIMIT 1) o ON true
        WHERE h.group_name = :group_name
          AND (:instance::text IS NULL OR h.instance = :instance)
          AND (:reason::text IS NULL OR lost_reason = :reason)
          AND (:since::timestamptz IS NULL OR lost_at IS NULL OR lost_at > :since)
          AND (:until::timestamptz IS NULL OR gained_at < :until)
          AND (:after_term::bigint IS NULL
               OR term <= :after_term AND (term < :after_term OR :after_gap_from::timestamptz IS NOT NULL))
        ORDER BY term DESC LIMIT :limit)
        UNION ALL
      (SELECT 'gap', term, instance, hostname, began_at, ended_at, NULL, NULL,
              cause, cause_detail, seen_by, renewed_at, NULL, began_at, ended_by <> term,
              NULL, NULL, NULL, NULL, NULL, NULL, NULL
         FROM leadership_gap
        WHERE group_name = :group_name
          AND (:instance::text IS NULL OR instance = :instance)
          AND (:reason::text IS NULL OR cause = :reason)
          AND (:since::timestamptz IS NULL OR ended_at > :since)
          AND (:until::timestamptz IS NULL OR began_at < :until)
          AND (:after_term::bigint IS NULL
               OR (term, began_at) < (:after_term, coalesce(:after_gap_from::timestamptz, '-infinity')))
        ORDER BY term DESC, leadership_gap.began_at DESC LIMIT :limit)
        UNION ALL
       SELECT 'gap', l.term, l.instance, l.hostname, began_at, NULL, NULL, NULL,
              coalesce(h.lost_reason, 'expired'), NULL, NULL, l.renewed_at, NULL, began_at, true,
              NULL, NULL, NULL, NULL, NULL, NULL, NULL
         FROM leadership l
        CROSS JOIN LATERAL (SELECT coalesce(l.released_at, l.expires_at) AS began_at) AS gap
         LEFT JOIN leadership_history h ON h.group_name = l.group_name AND h.term = l.term
        WHERE l.group_name = :group_name AND began_at <= statement_timestamp() AND isfinite(began_at)
       ) e
 WHERE (:instance::text IS NULL OR e.instance = :instance)
   AND (:reason::text IS NULL OR coalesce(e.lost_reason, e.cause) = :reason)
   AND (:since::timestamptz IS NULL OR e.ended_at IS NULL OR e.ended_at > :since)
   AND (:until::timestamptz IS NULL OR e.began_at < :until)
   AND (:after_term::bigint IS NULL
        OR (e.term, e.gap_from) < (:after_term, coalesce(:after_gap_from::timestamptz, '-infinity')))
 ORDER BY e.term DESC, e.gap_from DESC LIMIT :limit;

-- name: select_slow_stop
SELECT h.work_overran AS overran, h.lost_at IS NULL AND i.work IN ('stopping', 'overdue') AS stopping
  FROM (SELECT) route
  LEFT JOIN leadership_history h ON h.group_name = :group_name AND h.term = :term
  LEFT JOIN instance_metadata i ON i.instance = h.instance
   FOR KEY SHARE OF route;

-- name: select_runs
-- Selects the most recent runs of a job. The search is bounded, because most groups have no runs at all.
SELECT term, instance, hostname, run_started_at, run_ended_at, run_outcome, run_exit_code,
       run_leftovers_killed, 1000 * extract(epoch FROM run_timeout) AS run_timeout,
       statement_timestamp() AS now,
       h.term IN (SELECT l.term FROM leadership l WHERE l.group_name = :group_name AND l.released_at IS NULL
                     AND l.expires_at > statement_timestamp()) AS is_live
  FROM (SELECT * FROM leadership_history WHERE group_name = :group_name AND term <= :last_term::bigint
         ORDER BY term DESC LIMIT :searched_terms) h
 WHERE run_started_at IS NOT NULL
   AND term > (SELECT coalesce(max(term), 0) FROM leadership_orders
                WHERE group_name = :group_name AND action = 'retire')
 ORDER BY term DESC LIMIT :limit;

-- name: select_jobs
SELECT group_name, 1000 * extract(epoch FROM expect_every) AS expect_every, expected_since, succeeded_at, missed_since,
       expect_cron, missed_cause, blocking_term, CASE WHEN skipped_runs >= 3 THEN skipped_at END AS blocked_at
  FROM leadership_jobs
 WHERE :group_name::text IS NULL OR group_name = :group_name;

-- name: select_groups
-- The retention never deletes the instance that held the latest term, so a group is listed until it is retired. A
-- retired group keeps its row in leadership, so that its terms continue to increase if the name is used again.
SELECT DISTINCT group_name FROM instance_metadata
 UNION
SELECT group_name FROM leadership WHERE released_at IS NULL AND expires_at > statement_timestamp();

-- name: update_gap_cause
-- Sets the cause of the gaps that overlap the period in which this instance saw no leader, unless another instance has
-- already set it. Only gaps of the last term that this instance observed before that period are updated. If it observed
-- none, the gaps of the first term that it saw and of the preceding term are updated instead.
--
-- If a gap follows a release, only the new leader may overwrite the release reason, because an outage seen by another
-- instance may be unrelated. The gap must also be longer than a normal takeover, because an instance regards a store as
-- unavailable until its next call succeeds. An instance that missed the start of a long gap cannot set the cause.
WITH outage AS MATERIALIZED (
    SELECT clock_timestamp() - :since_start_ms * interval '1 ms' AS began_at,
           clock_timestamp() - :since_end_ms * interval '1 ms' AS ended_at),
terms AS MATERIALIZED (
    SELECT CASE WHEN :term_before > 0 THEN :term_before ELSE :term_after END::bigint AS term
     UNION ALL
    SELECT max(term) FROM leadership_history WHERE group_name = :group_name AND :term_before = 0 AND term < :term_after)
UPDATE leadership_gap g SET cause = :cause, cause_detail = nullif(:detail, ''), seen_by = :instance
  FROM outage o
 WHERE g.group_name = :group_name AND g.term IN (SELECT term FROM terms) AND g.seen_by IS NULL
   AND g.ended_at >= o.began_at AND g.began_at <= o.ended_at
   AND o.began_at - g.began_at < greatest(interval '30 s', (g.ended_at - g.began_at) / 2)
   AND (g.cause IN ('expired', 'not_running')
        OR :ended_here AND g.ended_by = :term_after AND g.ended_at - g.began_at > :takeover_ms * interval '1 ms');

-- name: delete_terms
-- Deletes old terms together with their gaps and operator commands. A term that has not ended is kept regardless of its
-- age. The latest term is also kept, so that term numbers keep increasing even if the leadership table is emptied
-- manually. The condition on gained_at lets an index skip the recent terms, because a job runs this after every run.
WITH old AS MATERIALIZED (
    SELECT group_name, term FROM leadership_history h
     WHERE group_name = :group_name AND lost_at < clock_timestamp() - :retention_ms * interval '1 ms'
       AND gained_at < statement_timestamp() - :retention_ms * interval '1 ms'
       AND term < (SELECT max(term) FROM leadership_history m WHERE m.group_name = h.group_name)
     ORDER BY gained_at, term LIMIT :limit),
orders AS (
    DELETE FROM leadership_orders o USING old
     WHERE o.group_name = old.group_name AND o.term = old.term
       AND NOT EXISTS (SELECT FROM leadership l WHERE l.paused_by = o.id)),
gaps AS (
    DELETE FROM leadership_gap g USING old WHERE g.group_name = old.group_name AND g.term = old.term)
DELETE FROM leadership_history h USING old WHERE h.group_name = old.group_name AND h.term = old.term;

-- name: delete_instances
-- Deletes old instance rows, which accumulate because every process start adds one. Locked rows are skipped, because a
-- lock means that the instance is writing a heartbeat again.
WITH old AS MATERIALIZED (
    SELECT i.instance FROM instance_metadata i
     WHERE i.group_name = :group_name
       AND i.last_heartbeat_at < clock_timestamp() - :retention_ms * interval '1 ms'
       AND NOT EXISTS (SELECT FROM leadership l
                       WHERE l.group_name = i.group_name AND l.instance = i.instance)
     LIMIT :limit FOR UPDATE OF i SKIP LOCKED)
DELETE FROM instance_metadata i USING old WHERE i.instance = old.instance;
