-- The runs of a job that "incumbent run --once" starts. A run is stored in the row of its term.

-- name: register
-- Creates the job's row, and stores the expected interval or cron expression if :replace is set. If the row is up to
-- date, nothing is inserted, because ON CONFLICT would lock it.
INSERT INTO leadership_jobs AS j (group_name, expect_every, expect_cron, expected_since)
SELECT :group_name, wanted, cron, CASE WHEN wanted IS NOT NULL OR cron IS NOT NULL THEN clock_timestamp() END
  FROM (SELECT nullif(:expect_every_ms::bigint, 0) * interval '1 millisecond' AS wanted, :cron::text AS cron) given
 WHERE NOT EXISTS (SELECT FROM leadership_jobs
                    WHERE group_name = :group_name
                      AND (NOT :replace OR (expect_every, expect_cron) IS NOT DISTINCT FROM (wanted, cron)))
    ON CONFLICT (group_name) DO UPDATE
   SET expect_every = excluded.expect_every, expect_cron = excluded.expect_cron,
       expected_since = CASE WHEN excluded.expected_since IS NOT NULL
                             THEN coalesce(j.expected_since, excluded.expected_since) END
 WHERE :replace;

-- name: clock
-- The row lock keeps a pooler from sending this statement to a standby, which has another clock.
SELECT clock_timestamp() AS at FROM (SELECT) route FOR KEY SHARE OF route;

-- name: select_job
-- Returns one row, even if the job has none.
SELECT (1000 * extract(epoch FROM j.expect_every))::bigint AS expect_every_ms, j.expect_cron,
       (j.hosts ->> :hostname::text)::bigint AS last_run
  FROM (SELECT) route LEFT JOIN leadership_jobs j ON j.group_name = :group_name
   FOR KEY SHARE OF route;

-- name: recent
-- Returns the runs of all terms that were open at :since or later. The 100 terms before them are read as well, to find
-- the previous run among the terms of invocations that skipped the job. However many such terms follow it, the last run
-- that was not forced is included if it began after :last_run_since.
--
-- An earlier release records no run. Its term ends as 'exited' if it ran the job, and the start of that term stands
-- for the time of the invocation. Later releases register a priority, and such a term of theirs belongs to a daemon.
--
-- The row of a leader that is riding through a PostgreSQL outage has expired, but its job is still running.
SELECT h.term, h.instance, h.hostname, h.run_command_digest,
       coalesce(lower(h.run_invoked), h.gained_at) AS invoked_earliest,
       coalesce(upper(h.run_invoked), h.gained_at) AS invoked_latest,
       coalesce(h.run_started_at, h.gained_at) AS started_at, lower(h.run_invoked) = 'epoch' AS forced,
       CASE WHEN h.run_outcome = 'interrupted' THEN 'INTERRUPTED'
            WHEN h.run_outcome IS NOT NULL AND h.run_exit_code <> 0 THEN 'FAILED'
            WHEN h.run_outcome IS NOT NULL OR h.run_started_at IS NULL THEN 'FINISHED'
            WHEN h.lost_at IS NULL AND (l.expires_at > clock_timestamp() OR h.term = :riding_term) THEN 'RUNNING'
            ELSE 'UNKNOWN' END AS status
  FROM (SELECT) route, leadership_history h
  LEFT JOIN leadership l ON l.group_name = h.group_name AND l.term = h.term
 WHERE h.group_name = :group_name
   AND h.term >= least(coalesce((SELECT term FROM leadership_history
                                  WHERE group_name = :group_name AND gained_at < :since
                                  ORDER BY gained_at DESC, term DESC OFFSET 100 LIMIT 1), 0),
                       (SELECT term FROM leadership_history
                         WHERE group_name = :group_name AND gained_at < :since AND gained_at >= :last_run_since
                           AND lower(run_invoked) > 'epoch'
                         ORDER BY gained_at DESC, term DESC LIMIT 1))
   AND (h.run_started_at IS NOT NULL OR h.lost_reason = 'exited' AND NOT EXISTS (
           SELECT FROM instance_metadata i WHERE i.instance = h.instance AND i.priority IS NOT NULL))
 ORDER BY h.term DESC
   FOR KEY SHARE OF route;

-- name: record_start
-- Runs in the fenced transaction that read the recent runs. The interval is rounded outward, because PostgreSQL stores
-- only microseconds. No row is updated if an earlier attempt of the same invocation has committed in the meantime.
-- A forced run is dated at the epoch, so that no release finds it in the window of an invocation.
UPDATE leadership_history
   SET run_started_at = clock_timestamp(),
       run_invoked = CASE WHEN :forced THEN tstzrange('epoch', 'epoch', '[]')
                          ELSE tstzrange(:earliest::timestamptz - interval '1 microsecond',
                                         :latest::timestamptz + interval '1 microsecond', '[]') END,
       run_command_digest = :command_digest, run_timeout = :timeout_ms::bigint * interval '1 millisecond'
 WHERE group_name = :group_name AND term = :term AND instance = :instance AND run_started_at IS NULL;

-- name: record_miss
-- The late pod of a Kubernetes Job counts from :scheduled_at, so that it does not report a run that took place.
UPDATE leadership_jobs
   SET missed_since = greatest(missed_since,
                               least(clock_timestamp() - :age_ms * interval '1 millisecond', :scheduled_at::timestamptz)
                               - :window_ms * interval '1 millisecond'),
       missed_cause = :cause::text
 WHERE group_name = :group_name;

-- name: record_skip
-- Counts a run that was skipped because the run of :term is still running. The invocations of one window count once.
-- Counting ends at 3, so skipped_at then remains the time since which select_jobs reports the job as blocked.
-- All pods of a Kubernetes Job count from :scheduled_at, so that its retries are not taken for further runs.
UPDATE leadership_jobs
   SET blocking_term = :term, skipped_at = invoked_at,
       skipped_runs = CASE WHEN blocking_term = :term THEN skipped_runs + 1 ELSE 1 END
  FROM (SELECT least(clock_timestamp() - :age_ms * interval '1 millisecond', :scheduled_at::timestamptz) AS invoked_at)
       invocation
 WHERE group_name = :group_name
   AND (coalesce(blocking_term, 0) < :term
        OR blocking_term = :term AND skipped_runs < 3
           AND invoked_at > skipped_at + :window_ms * interval '1 millisecond');

-- name: list_unstarted
-- Lists a missed or skipped run, once for all invocations of its window. The preceding statement has locked the job's
-- row, so they take turns. Only the latest 1,000 are kept, because a job has no leader that could delete them later.
WITH invocation AS MATERIALIZED (
    SELECT least(clock_timestamp() - :age_ms * interval '1 millisecond', :scheduled_at::timestamptz) AS at,
           :window_ms * interval '1 millisecond' AS length),
old AS (
    DELETE FROM job_runs
     WHERE id IN (SELECT id FROM job_runs WHERE group_name = :group_name AND job = :group_name
                   ORDER BY due_at DESC OFFSET 999 LIMIT 100))
INSERT INTO job_runs (group_name, job, due_at, result, detail)
SELECT :group_name, :group_name, at, :result, :detail FROM invocation i
 WHERE NOT EXISTS (SELECT FROM job_runs WHERE group_name = :group_name AND job = :group_name
                      AND due_at BETWEEN i.at - i.length AND i.at + i.length)
   AND NOT EXISTS (SELECT FROM leadership_history
                    WHERE group_name = :group_name AND gained_at >= i.at - i.length
                      AND run_invoked && tstzrange(i.at - i.length, i.at + i.length))
    ON CONFLICT DO NOTHING;

-- name: unlist_unstarted
-- Another host has started the run after all.
DELETE FROM job_runs
 WHERE group_name = :group_name AND job = :group_name AND result IN ('missed', 'skipped')
   AND due_at BETWEEN :at::timestamptz - :window_ms * interval '1 millisecond'
                  AND :at::timestamptz + :window_ms * interval '1 millisecond';

-- name: lock_job
SELECT FROM leadership_jobs WHERE group_name = :group_name FOR UPDATE;

-- name: record_host
-- Stores that the host has started or skipped the run of :term. A late write does not replace a later term. Only the
-- 500 most recent hosts are kept, because a pod has a new name for every run.
UPDATE leadership_jobs
   SET hosts = (SELECT jsonb_object_agg(hostname, term)
                  FROM (SELECT hostname, max(term) AS term
                          FROM (SELECT key, value::bigint FROM jsonb_each_text(hosts)
                                 UNION ALL
                                SELECT :hostname::text, :term::bigint) AS entries (hostname, term)
                         GROUP BY hostname ORDER BY 2 DESC LIMIT 500) recent)
 WHERE group_name = :group_name AND expect_every IS NOT NULL;

-- name: record_restart
-- With --restart, a run can fail indefinitely without ending. A late write does not overwrite the result.
UPDATE leadership_history SET run_exit_code = :exit_code
 WHERE group_name = :group_name AND instance = :instance AND run_started_at IS NOT NULL AND run_outcome IS NULL;

-- name: record_result
-- This write is not fenced. It changes only the invocation's own run, and the result remains true after the term has
-- ended, which is the usual case for a job that an outage interrupted.
WITH run AS (
    UPDATE leadership_history
       SET run_ended_at = greatest(run_started_at, clock_timestamp() - :delay_ms * interval '1 millisecond'),
           run_outcome = :outcome, run_exit_code = :exit_code::integer, run_leftovers_killed = :leftovers_killed
     WHERE group_name = :group_name AND term = :term AND instance = :instance
       AND run_started_at IS NOT NULL AND run_outcome IS NULL
    RETURNING group_name, run_ended_at, run_exit_code)
UPDATE leadership_jobs j SET succeeded_at = greatest(j.succeeded_at, run.run_ended_at)
  FROM run WHERE j.group_name = run.group_name AND run.run_exit_code = 0;
