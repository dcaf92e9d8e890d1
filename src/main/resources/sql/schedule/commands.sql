-- The statements of JobCommand. A command is sent and committed in one round trip: the lock, and then one change. Each
-- change adds a row to the audit trail and returns its ID, or else does nothing. The row has the name of the job in
-- place of an instance. It belongs to the current term, and is deleted with that term's history.

-- name: lock_job
-- The scheduler locks the same row before it records a run, so the next statement sees every run that has started.
SELECT FROM schedules WHERE group_name = :group_name AND name = :job FOR UPDATE;

-- name: run
WITH changed AS (
    INSERT INTO job_runs (group_name, job, due_at, manual, result)
    SELECT s.group_name, s.name, clock_timestamp(), true, 'pending' FROM schedules s
     WHERE s.group_name = :group_name AND s.name = :job AND s.kind = 'cron' AND s.retired_at IS NULL
       AND NOT EXISTS (
           SELECT FROM job_runs r
            WHERE r.group_name = s.group_name AND r.job = s.name AND r.result IN ('pending', 'running')
              AND (r.result = 'pending' OR r.term IN (
                   SELECT term FROM leadership
                    WHERE group_name = :group_name AND released_at IS NULL AND expires_at > statement_timestamp())))
    RETURNING job)
INSERT INTO leadership_orders (group_name, action, instance, term, reason, ordered_by)
SELECT :group_name, :action, :job, (SELECT term FROM leadership WHERE group_name = :group_name), :reason, :issued_by
  FROM changed
RETURNING id;

-- name: suspend
-- Replaces an earlier suspension.
WITH changed AS (
    UPDATE schedules
       SET suspended_until = coalesce(clock_timestamp() + :duration_ms::bigint * interval '1 ms', 'infinity'),
           suspended_at = CASE WHEN suspended_until > clock_timestamp() THEN suspended_at ELSE clock_timestamp() END,
           suspended_reason = :reason
     WHERE group_name = :group_name AND name = :job AND kind = 'cron' AND retired_at IS NULL
    RETURNING name)
INSERT INTO leadership_orders (group_name, action, instance, term, reason, ordered_by)
SELECT :group_name, :action, :job, (SELECT term FROM leadership WHERE group_name = :group_name), :reason, :issued_by
  FROM changed
RETURNING id;

-- name: resume
-- A job that is not suspended is left alone, because the new time would skip a late run and hide that it is overdue.
WITH changed AS (
    UPDATE schedules SET suspended_until = statement_timestamp()
     WHERE group_name = :group_name AND name = :job AND kind = 'cron' AND retired_at IS NULL
       AND suspended_until > statement_timestamp()
    RETURNING name)
INSERT INTO leadership_orders (group_name, action, instance, term, reason, ordered_by)
SELECT :group_name, :action, :job, (SELECT term FROM leadership WHERE group_name = :group_name), :reason, :issued_by
  FROM changed
RETURNING id;
