-- More of what monitoring needs to know about a job. Earlier releases ignore these columns.
ALTER TABLE leadership_history
    ADD COLUMN run_timeout interval,
    ADD COLUMN run_leftovers_killed boolean;

-- expected_since now also applies to expect_cron.
ALTER TABLE leadership_jobs
    DROP CONSTRAINT leadership_jobs_expected_since,
    ADD COLUMN expect_cron text,
    ADD COLUMN missed_cause text,
    ADD COLUMN blocking_term bigint,
    ADD COLUMN skipped_runs integer,
    ADD COLUMN skipped_at timestamptz;

COMMENT ON COLUMN leadership_history.run_timeout IS 'How long the job was allowed to run, or null if there was no limit.';
COMMENT ON COLUMN leadership_history.run_leftovers_killed IS 'Whether Incumbent stopped processes that outlived the first process of the job.';
COMMENT ON COLUMN leadership_jobs.expect_every IS 'How often the job should succeed, if that is an interval. It takes precedence over expect_cron, which earlier releases do not clear.';
COMMENT ON COLUMN leadership_jobs.expect_cron IS 'When the job should run, as a time zone and a cron expression.';
COMMENT ON COLUMN leadership_jobs.expected_since IS 'When expect_every or expect_cron was first set. Changing them does not change this time.';
COMMENT ON COLUMN leadership_jobs.missed_since IS 'The start of the window of the latest invocation that could not start the job. Its run was missed unless a run has started since.';
COMMENT ON COLUMN leadership_jobs.missed_cause IS 'Why the job could not start, or null if the cause was an outage.';
COMMENT ON COLUMN leadership_jobs.blocking_term IS 'The term of the latest run that was still running when a later run was due.';
COMMENT ON COLUMN leadership_jobs.skipped_runs IS 'How many runs were skipped because of blocking_term, up to 3.';
COMMENT ON COLUMN leadership_jobs.skipped_at IS 'When the last invocation that skipped_runs counts began.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (21, '0.1.0');
