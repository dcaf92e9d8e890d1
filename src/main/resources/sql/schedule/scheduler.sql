-- The statements of the scheduler. Whoever changes the runs of a job first locks its row in schedules, in name order.

-- name: register_jobs
-- A job has no runs from before any host loaded it, which can be long ago after an outage. Neither has it any for a
-- time at which a leader has started other jobs, because those may include this one under an earlier name. Only the
-- leader changes a job that is in use. Such a job is filtered out first, because ON CONFLICT would lock its row.
INSERT INTO schedules AS s (group_name, name, kind, expression, definition, timeout, fired_until, loaded_at)
SELECT :group_name, name, 'cron', expression, definition, nullif(timeout_ms, 0) * interval '1 ms',
       greatest(loaded.at, (SELECT max(due_at) FROM job_runs
                             WHERE group_name = :group_name AND started_at IS NOT NULL AND NOT manual
                               AND due_at BETWEEN loaded.at AND statement_timestamp())),
       loaded.at
  FROM unnest(:names::text[], :expressions::text[], :definitions::text[], :timeouts::bigint[], :ages_ms::bigint[])
       AS given (name, expression, definition, timeout_ms, age_ms),
       LATERAL (SELECT statement_timestamp() - age_ms * interval '1 ms' AS at) loaded
 WHERE name COLLATE "C" NOT IN (SELECT name FROM schedules
                                 WHERE group_name = :group_name AND kind = 'cron' AND retired_at IS NULL)
 ORDER BY name COLLATE "C"
    ON CONFLICT (group_name, name) DO UPDATE
   SET kind = 'cron', expression = excluded.expression, definition = excluded.definition, timeout = excluded.timeout,
       fired_until = greatest(s.fired_until, excluded.fired_until), loaded_at = excluded.loaded_at, retired_at = NULL,
       failed_at = NULL, alert_until = NULL
 WHERE s.retired_at IS NOT NULL OR s.kind <> 'cron';

-- name: register_host
INSERT INTO schedule_hosts (group_name, instance, kind, names, digest, zone, problem, waiting)
SELECT :group_name, :instance, :kind, :names::text[], :digest, :zone::text, :problem::text, :waiting
 WHERE NOT EXISTS (SELECT FROM schedule_hosts
                    WHERE group_name = :group_name AND instance = :instance AND kind = :kind AND digest = :digest
                      AND (zone, problem, waiting) IS NOT DISTINCT FROM (:zone::text, :problem::text, :waiting))
    ON CONFLICT (group_name, instance, kind) DO UPDATE
   SET names = excluded.names, digest = excluded.digest, zone = excluded.zone, problem = excluded.problem,
       waiting = excluded.waiting;

-- name: poll
-- Returns the clock, the jobs that have a pending run, and a value that changes with the crontabs of the live hosts.
-- The row lock keeps a pooler from sending this statement to a standby, which has another clock.
SELECT ARRAY(SELECT job FROM job_runs WHERE group_name = :group_name AND result = 'pending') AS pending,
       (SELECT coalesce(string_agg(DISTINCT h.digest, ' ' ORDER BY h.digest), '')
          FROM schedule_hosts h JOIN instances i ON i.instance = h.instance
         WHERE h.group_name = :group_name AND h.kind = 'cron' AND NOT i.stale AND i.candidacy <> 'draining') AS crontabs,
       clock_timestamp() AS now
  FROM (SELECT) route
   FOR KEY SHARE OF route;

-- name: retire_jobs
-- Retires the jobs that neither the leader nor another live host has, and ends their pending runs.
WITH loaded AS MATERIALIZED (
    SELECT unnest(:names::text[]) COLLATE "C" AS name
     UNION
    SELECT unnest(h.names) FROM schedule_hosts h JOIN instances i ON i.instance = h.instance
     WHERE h.group_name = :group_name AND h.kind = 'cron' AND NOT i.stale AND i.candidacy <> 'draining'),
unused AS MATERIALIZED (
    SELECT name FROM schedules
     WHERE group_name = :group_name AND kind = 'cron' AND retired_at IS NULL AND name NOT IN (SELECT name FROM loaded)
     ORDER BY name FOR UPDATE),
canceled AS (
    UPDATE job_runs SET result = 'skipped', detail = 'the job was removed from the crontab'
     WHERE group_name = :group_name AND result = 'pending' AND job IN (SELECT name FROM unused))
UPDATE schedules SET retired_at = clock_timestamp()
 WHERE group_name = :group_name AND name IN (SELECT name FROM unused);

-- name: select_other_jobs
SELECT name, expression FROM schedules
 WHERE group_name = :group_name AND kind = 'cron' AND retired_at IS NULL
   AND name NOT IN (SELECT unnest(:names::text[]) COLLATE "C");

-- name: interrupt_runs
-- Ends the runs of earlier terms, whose supervisors have killed them by now. ended_at stays null, so their instance can
-- still record what really happened.
WITH jobs AS MATERIALIZED (
    SELECT name FROM schedules
     WHERE group_name = :group_name
       AND name IN (SELECT job FROM job_runs WHERE group_name = :group_name AND result = 'running' AND term < :term)
     ORDER BY name FOR UPDATE),
runs AS (
    UPDATE job_runs r
       SET result = 'interrupted',
           detail = format('%s lost its leadership%s before it recorded a result. The job may have done any part of '
                           || 'its work', r.hostname,
                           (SELECT ' (' || replace(h.lost_reason, '_', ' ') || ')' FROM leadership_history h
                             WHERE h.group_name = :group_name AND h.term = r.term))
     WHERE r.group_name = :group_name AND r.result = 'running' AND r.term < :term
       AND r.job = ANY (ARRAY(SELECT name FROM jobs))
    RETURNING r.job)
UPDATE schedules SET failed_at = clock_timestamp(), alert_until = clock_timestamp() + :alert_ms * interval '1 ms'
 WHERE group_name = :group_name AND name IN (SELECT job FROM runs);

-- name: lock
SELECT FROM schedules WHERE group_name = :group_name AND name = ANY (:names::text[]) ORDER BY name FOR UPDATE;

-- name: select_pending
SELECT job, due_at, manual FROM job_runs
 WHERE group_name = :group_name AND result = 'pending' AND job = ANY (:names::text[]);

-- name: select_progress
SELECT name, expression, fired_until, coalesce(definition, '') AS definition,
       coalesce(suspended_at, 'epoch') AS suspended_at,
       least(coalesce(suspended_until, 'epoch'), '9999-01-01') AS suspended_until, suspended_reason
  FROM schedules WHERE group_name = :group_name AND name = ANY (:names::text[]);

-- name: select_clock
SELECT clock_timestamp() AS now, elected_at FROM leadership WHERE group_name = :group_name;

-- name: advance
INSERT INTO schedules AS s (group_name, name, kind, expression, definition, timeout, fired_until, loaded_at)
SELECT :group_name, name, :kind, expression, definition, nullif(timeout_ms, 0) * interval '1 ms',
       fired_until::timestamptz, statement_timestamp()
  FROM unnest(:names::text[], :expressions::text[], :definitions::text[], :timeouts::bigint[], :fired_until::text[])
       AS given (name, expression, definition, timeout_ms, fired_until)
    ON CONFLICT (group_name, name) DO UPDATE
   SET kind = excluded.kind, expression = excluded.expression, fired_until = excluded.fired_until,
       -- The leader has no definition of a job that only other hosts have.
       definition = CASE WHEN excluded.kind = 'cron' THEN coalesce(nullif(excluded.definition, ''), s.definition) END,
       timeout = CASE WHEN excluded.definition = '' THEN s.timeout ELSE excluded.timeout END,
       loaded_at = CASE WHEN s.expression = excluded.expression THEN s.loaded_at ELSE excluded.loaded_at END;

-- name: record_runs
-- Returns the runs that it has recorded. A time that has ever been started keeps its row, so it does not start again
-- even if the clock is set back. A missed time can still start, because the clock may have been ahead.
WITH runs AS (
    INSERT INTO job_runs AS r (group_name, job, due_at, result, detail, instance, hostname, term, started_at)
    SELECT :group_name, job, due_at::timestamptz, result, nullif(detail, ''), own.*
      FROM unnest(:jobs::text[], :due_times::text[], :results::text[], :details::text[])
           AS given (job, due_at, result, detail)
      LEFT JOIN (SELECT :instance::text, :hostname::text, :term::bigint, clock_timestamp()) own
        ON result IN ('running', 'queued')
        ON CONFLICT (group_name, job, due_at) DO UPDATE
       SET result = excluded.result, detail = excluded.detail, instance = excluded.instance,
           hostname = excluded.hostname, term = excluded.term, started_at = excluded.started_at
     WHERE r.result IN ('pending', 'missed')
    RETURNING id, job, due_at, manual, result, started_at),
alerts AS (
    UPDATE schedules SET failed_at = clock_timestamp(), alert_until = clock_timestamp() + :alert_ms * interval '1 ms'
     WHERE group_name = :group_name AND kind = 'cron' AND name IN (SELECT job FROM runs WHERE result = 'missed'))
SELECT id, job, due_at, started_at FROM runs WHERE started_at IS NOT NULL ORDER BY due_at, job;

-- name: record_results
-- This write is not fenced. It changes only runs that this instance has recorded, and a result remains true after the
-- term has ended. started_at identifies the attempt, so a late or repeated write cannot affect another one.
WITH given AS MATERIALIZED (
    SELECT * FROM unnest(:ids::bigint[], :started::text[], :results::text[], :details::text[], :exit_codes::bigint[],
                         :output_bytes::bigint[], :delays_ms::bigint[])
                  AS given (id, started_at, result, detail, exit_code, output_bytes, delay_ms)),
-- A run that was recorded but never started is left to the leader, which may still start it.
returned AS (
    UPDATE job_runs r
       SET result = 'pending', detail = NULL, instance = NULL, hostname = NULL, term = NULL, started_at = NULL
      FROM given
     WHERE given.result = 'pending' AND r.id = given.id AND r.started_at = given.started_at::timestamptz
       AND r.ended_at IS NULL),
ended AS (
    UPDATE job_runs r
       SET result = given.result, detail = nullif(given.detail, ''), exit_code = nullif(given.exit_code, -1),
           output_bytes = nullif(given.output_bytes, -1),
           ended_at = greatest(r.started_at, clock_timestamp() - given.delay_ms * interval '1 ms')
      FROM given
     WHERE given.result <> 'pending' AND r.id = given.id AND r.started_at = given.started_at::timestamptz
       AND r.ended_at IS NULL
    RETURNING r.job, r.manual, r.result, r.ended_at)
UPDATE schedules s
   SET succeeded_at = greatest(s.succeeded_at, e.succeeded_at), failed_at = greatest(s.failed_at, e.failed_at),
       alert_until = CASE WHEN e.interrupted THEN clock_timestamp() + :alert_ms * interval '1 ms'
                          WHEN NOT e.repaired THEN s.alert_until END
  FROM (SELECT job, max(ended_at) FILTER (WHERE result = 'succeeded') AS succeeded_at,
               max(ended_at) FILTER (WHERE result <> 'succeeded') AS failed_at,
               bool_or(result = 'interrupted') AS interrupted, bool_or(manual AND result = 'succeeded') AS repaired
          FROM ended GROUP BY job) e
 WHERE s.group_name = :group_name AND s.name = e.job;

-- name: store_outputs
INSERT INTO job_outputs (run, group_name, job, succeeded, output)
SELECT r.id, r.group_name, r.job, given.succeeded, given.output
  FROM unnest(:ids::bigint[], :started::text[], :succeeded::boolean[], :outputs::bytea[])
       AS given (id, started_at, succeeded, output)
  JOIN job_runs r ON r.id = given.id AND r.started_at = given.started_at::timestamptz
    ON CONFLICT (run) DO NOTHING;

-- name: trim_outputs
DELETE FROM job_outputs
 WHERE run = ANY (ARRAY(
       SELECT old.run
         FROM unnest(:jobs::text[], :succeeded::boolean[]) AS given (job, succeeded),
              LATERAL (SELECT run FROM job_outputs
                        WHERE group_name = :group_name AND job = given.job AND succeeded = given.succeeded
                        ORDER BY run DESC OFFSET :kept LIMIT 100) old));

-- name: select_next_job
SELECT job FROM job_runs WHERE group_name = :group_name AND job > :after ORDER BY job LIMIT 1;

-- name: delete_runs
-- Deletes the runs of one job that are past the retention period, or that are neither recent nor among its latest.
DELETE FROM job_runs
 WHERE id = ANY (ARRAY(
       SELECT id FROM job_runs
        WHERE group_name = :group_name AND job = :job AND result NOT IN ('pending', 'running')
          AND due_at < greatest(
              statement_timestamp() - :retention_ms * interval '1 ms',
              (SELECT least(due_at, statement_timestamp() - :recent_ms * interval '1 ms') FROM job_runs
                WHERE group_name = :group_name AND job = :job ORDER BY due_at DESC OFFSET :kept - 1 LIMIT 1))
        ORDER BY due_at LIMIT :limit FOR UPDATE SKIP LOCKED));

-- name: delete_unused
WITH hosts AS (
    DELETE FROM schedule_hosts h
     WHERE h.group_name = :group_name AND NOT EXISTS (SELECT FROM instance_metadata i WHERE i.instance = h.instance))
DELETE FROM schedules
 WHERE group_name = :group_name
   AND name IN (SELECT name FROM schedules
                 WHERE group_name = :group_name AND kind = 'cron'
                   AND retired_at < statement_timestamp() - :retention_ms * interval '1 ms'
                 LIMIT :limit FOR UPDATE SKIP LOCKED);
