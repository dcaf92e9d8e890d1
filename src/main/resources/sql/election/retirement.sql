-- The statements of Retirement. They are sent and committed in one round trip, so the table lock is brief.

-- name: lock_jobs
-- A job that starts does not write or lock its row if the row is up to date. With this lock, either the next statement
-- sees the job's instance, or the job sees that its row is gone. Readers and elections do not wait for it.
LOCK TABLE leadership_jobs IN SHARE ROW EXCLUSIVE MODE;

-- name: retire
-- Deletes the registrations of the instances and the job, unless something may still be running. An instance that
-- writes its row concurrently keeps or recreates it, so the group stays in the list.
WITH registered AS MATERIALIZED (SELECT * FROM instance_metadata WHERE group_name = :group_name),
latest AS MATERIALIZED (SELECT * FROM leadership WHERE group_name = :group_name),
activity (instance, until) AS (
    -- After a restart of PostgreSQL, all heartbeats are old until the instances have reconnected.
    SELECT instance, greatest(last_heartbeat_at, pg_postmaster_start_time()) + stale_after
      FROM registered WHERE candidacy <> 'draining'
     UNION ALL
    SELECT instance, expires_at FROM latest WHERE released_at IS NULL
     UNION ALL
    -- A leader that is riding through an outage writes nothing. Earlier releases do not report whether they could.
    SELECT instance, l.expires_at + :outage_limit_ms * interval '1 ms'
      FROM latest l JOIN registered i USING (instance)
     WHERE l.released_at IS NULL AND (:ride_through OR coalesce(i.ride_through_obstacle, '') = '')),
running AS MATERIALIZED (SELECT * FROM activity WHERE until > clock_timestamp() ORDER BY until DESC LIMIT 1),
deleted_instances AS (
    DELETE FROM instance_metadata i USING registered r
     WHERE i.instance = r.instance AND i.last_heartbeat_at = r.last_heartbeat_at AND NOT EXISTS (SELECT FROM running)
    RETURNING 1),
deleted_job AS (
    DELETE FROM leadership_jobs WHERE group_name = :group_name AND NOT EXISTS (SELECT FROM running) RETURNING 1),
-- The status ignores the runs up to this term. The retention deletes the command together with the term.
recorded AS (
    INSERT INTO leadership_orders (group_name, action, term, reason, ordered_by)
    SELECT :group_name, 'retire', (SELECT term FROM latest), nullif(:reason, ''),
           :hostname || ' databaseRole=' || session_user
     WHERE EXISTS (SELECT FROM deleted_instances) OR EXISTS (SELECT FROM deleted_job)
    RETURNING 1)
SELECT r.instance, ceil(extract(epoch FROM least(r.until, '9999-01-01') - statement_timestamp()))::bigint AS seconds,
       EXISTS (SELECT FROM recorded) OR EXISTS (SELECT FROM latest)
           OR EXISTS (SELECT FROM leadership_orders WHERE group_name = :group_name AND action = 'retire') AS known
  FROM (SELECT) route LEFT JOIN running r ON true;

-- name: has_crontab_jobs
-- The command also runs before migration 32.
SELECT to_regclass('job_runs') IS NOT NULL AS migrated;

-- name: retire_crontab_jobs
-- The previous statement has deleted the instances, unless the group may still be running.
UPDATE schedules SET retired_at = clock_timestamp()
 WHERE (group_name, name) IN (
       SELECT group_name, name FROM schedules
        WHERE group_name = :group_name AND kind = 'cron' AND retired_at IS NULL
          AND NOT EXISTS (SELECT FROM instance_metadata WHERE group_name = :group_name)
        ORDER BY name FOR UPDATE);
