-- The statements of JobQueries. Without a group name, a statement covers all groups. JIT compilation is off, because
-- the estimated cost grows with the number of groups and jobs, and compiling would take longer than the query.

-- name: select_runs
-- Each group contributes at most one page from each table, read backward along an index. A run of "incumbent run
-- --once" is due when its term began, and has no ID. It sorts as ID 0, and then by its term and its group.
SELECT set_config('jit', 'off', true) FOR KEY SHARE;
SELECT r.*, statement_timestamp() AS now
  FROM (SELECT) route,
       (SELECT :group_name::text AS name WHERE :group_name::text IS NOT NULL
         UNION
        SELECT group_name FROM leadership WHERE :group_name::text IS NULL
         UNION
        SELECT group_name FROM leadership_jobs WHERE :group_name::text IS NULL
         UNION
        -- The indexes of leadership_history have the default collation.
        SELECT group_name COLLATE "default" FROM schedules WHERE :group_name::text IS NULL) g
  LEFT JOIN leadership live
    ON live.group_name = g.name AND live.released_at IS NULL AND live.expires_at > statement_timestamp(),
       LATERAL (
       (SELECT j.id, j.group_name, j.job, j.due_at, j.manual, shown.result, j.detail, j.hostname, j.term,
               j.started_at, j.ended_at, j.exit_code, j.output_bytes
          FROM job_runs j,
               LATERAL (SELECT CASE WHEN j.result = 'running' AND j.term IS DISTINCT FROM live.term THEN 'unknown'
                                    ELSE j.result END) shown (result)
         WHERE j.group_name = g.name
           AND (:id::bigint IS NULL OR j.id = :id)
           AND (:job::text IS NULL OR j.job = :job)
           AND (cardinality(:results::text[]) = 0 OR shown.result = ANY (:results))
           -- This repeats the condition of the index job_runs_unusual.
           AND (NOT :only_unusual OR j.result NOT IN ('succeeded', 'queued'))
           AND (:since::timestamptz IS NULL OR j.due_at >= :since)
           AND (:until::timestamptz IS NULL OR j.due_at < :until)
           AND (:after_due::timestamptz IS NULL
                OR j.due_at <= :after_due AND (j.due_at, j.id) < (:after_due, :after_id::bigint))
         ORDER BY j.due_at DESC, j.id DESC LIMIT :limit)
        UNION ALL
       (SELECT NULL, h.group_name, h.group_name, h.gained_at, coalesce(lower(h.run_invoked) = 'epoch', false),
               shown.result, CASE WHEN h.run_leftovers_killed THEN 'its remaining processes were killed' END,
               h.hostname, h.term, h.run_started_at, h.run_ended_at, h.run_exit_code, NULL
          FROM leadership_history h,
               LATERAL (SELECT CASE WHEN h.run_outcome = 'exited' AND h.run_exit_code = 0 THEN 'succeeded'
                                    WHEN h.run_outcome = 'exited' THEN 'failed'
                                    WHEN h.run_outcome IS NOT NULL THEN h.run_outcome
                                    WHEN h.term = live.term THEN 'running'
                                    ELSE 'unknown' END) shown (result)
         WHERE h.group_name = g.name AND h.run_started_at IS NOT NULL
           AND :id::bigint IS NULL
           AND (:job::text IS NULL OR g.name = :job)
           AND (cardinality(:results::text[]) = 0 OR shown.result = ANY (:results))
           AND (NOT :only_unusual OR h.run_exit_code IS DISTINCT FROM 0)
           AND (:since::timestamptz IS NULL OR h.gained_at >= :since)
           AND (:until::timestamptz IS NULL OR h.gained_at < :until)
           AND (:after_due::timestamptz IS NULL
                OR h.gained_at <= :after_due
                   AND (h.gained_at, 0, h.term, h.group_name COLLATE "C")
                       < (:after_due, :after_id::bigint, :after_term::bigint, :after_group::text))
         ORDER BY h.gained_at DESC, h.term DESC LIMIT :limit)) r
 -- No index has only the queued runs, so the groups that cannot have any are not searched.
 WHERE :results::text[] <> '{queued}' OR g.name IN (SELECT group_name FROM schedules WHERE kind <> 'cron')
 ORDER BY r.due_at DESC, coalesce(r.id, 0) DESC, r.term DESC, r.group_name DESC LIMIT :limit
   FOR KEY SHARE OF route;

-- name: select_output
SELECT o.output, r.output_bytes
  FROM (SELECT) route, job_runs r LEFT JOIN job_outputs o ON o.run = r.id
 WHERE r.id = :id
   FOR KEY SHARE OF route;

-- name: select_jobs
-- A job's last run is the one that is running or pending, so that the runs that it causes to be skipped do not hide it.
-- The search for an exit code is bounded, because a suspended job can have any number of skipped runs.
SELECT set_config('jit', 'off', true) FOR KEY SHARE;
SELECT s.group_name, s.name AS job, s.expression, (1000 * extract(epoch FROM s.timeout))::bigint AS timeout_ms,
       s.succeeded_at, greatest(s.loaded_at, nullif(s.suspended_until, 'infinity')) AS expected_since,
       s.failed_at > coalesce(s.succeeded_at, '-infinity') OR s.alert_until > statement_timestamp() AS failed,
       s.suspended_until > statement_timestamp() AS suspended, s.suspended_reason,
       nullif(s.suspended_until, 'infinity') AS suspended_until, statement_timestamp() AS now,
       (SELECT exit_code
          FROM (SELECT * FROM job_runs WHERE group_name = s.group_name AND job = s.name ORDER BY due_at DESC LIMIT 50) e
         WHERE started_at IS NOT NULL AND ended_at IS NOT NULL ORDER BY due_at DESC LIMIT 1) AS last_exit_code,
       j.id, j.due_at, j.manual, j.detail, j.hostname, j.term, j.started_at, j.ended_at, j.exit_code, j.output_bytes,
       CASE WHEN j.result = 'running' AND j.term IS DISTINCT FROM live.term THEN 'unknown'
            ELSE j.result END AS result
  FROM (SELECT) route, schedules s
  LEFT JOIN leadership live
    ON live.group_name = s.group_name AND live.released_at IS NULL AND live.expires_at > statement_timestamp()
  LEFT JOIN LATERAL (
       (SELECT 0 AS rank, * FROM job_runs
         WHERE group_name = s.group_name AND job = s.name AND result IN ('pending', 'running')
           AND (result = 'pending' OR term = live.term)
         ORDER BY result DESC LIMIT 1)
        UNION ALL
       (SELECT 1, * FROM job_runs WHERE group_name = s.group_name AND job = s.name ORDER BY due_at DESC LIMIT 1)
        ORDER BY rank LIMIT 1) j ON true
 WHERE s.kind = 'cron' AND s.retired_at IS NULL
   AND (:group_name::text IS NULL OR s.group_name = :group_name)
   AND (:job::text IS NULL OR s.name = :job)
 ORDER BY s.group_name, s.name
   FOR KEY SHARE OF route;

-- name: select_hosts
-- A leader that is shutting down is still live while it waits for its jobs. Version 0.1.0 has no work kind, and writes
-- no row to schedule_hosts.
SELECT h.group_name, h.kind, i.hostname, h.digest, h.zone, h.problem,
       CASE WHEN h.kind = 'signal' AND leader.work_kind IS NOT NULL
            THEN ARRAY(SELECT unnest(h.names)
                       EXCEPT
                       SELECT unnest(names) FROM schedule_hosts
                        WHERE group_name = h.group_name AND instance = live.instance AND kind = h.kind)
            ELSE '{}' END AS missing_on_leader,
       CASE WHEN h.waiting AND h.instance = live.instance
            THEN ARRAY(SELECT job::text FROM job_runs
                        WHERE group_name = h.group_name AND result = 'running' AND term = live.term ORDER BY job)
            ELSE '{}' END AS awaited_jobs
  FROM (SELECT) route, schedule_hosts h
  JOIN instance_metadata i ON i.instance = h.instance
  LEFT JOIN leadership live
    ON live.group_name = h.group_name AND live.released_at IS NULL AND live.expires_at > statement_timestamp()
  LEFT JOIN instance_metadata leader ON leader.instance = live.instance
 WHERE (:group_name::text IS NULL OR h.group_name = :group_name)
   AND (h.instance = live.instance
        OR i.candidacy <> 'draining' AND statement_timestamp() - i.last_heartbeat_at <= i.stale_after)
 ORDER BY h.group_name, i.hostname, h.instance
   FOR KEY SHARE OF route;

-- name: select_names
-- A job of "incumbent run --once" has the name of its group. It has no row in leadership_jobs after it was retired.
SELECT n.*
  FROM (SELECT) route,
       (SELECT group_name, name, kind, retired_at IS NOT NULL AS retired FROM schedules
         UNION ALL
        SELECT group_name, group_name, 'once', false FROM leadership_jobs
         UNION ALL
        SELECT group_name, group_name, 'once', true FROM leadership l
         WHERE group_name = :job AND NOT EXISTS (SELECT FROM leadership_jobs WHERE group_name = l.group_name)
           AND EXISTS (SELECT FROM leadership_history WHERE group_name = l.group_name AND run_started_at IS NOT NULL)) n
 WHERE :group_name::text IS NULL OR n.group_name = :group_name
 ORDER BY n.name, n.group_name
   FOR KEY SHARE OF route;
