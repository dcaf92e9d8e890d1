-- The hosts that invoke a job, independently of the history retention. Version 0.1.0 ignores this column.
ALTER TABLE leadership_jobs ADD COLUMN hosts jsonb;

COMMENT ON COLUMN leadership_jobs.hosts IS 'For each recent hostname, the term of the latest run that the host started or skipped. It is only updated while expect_every is set.';
COMMENT ON COLUMN leadership_history.run_invoked IS 'The earliest and the latest time at which the invocation can have begun. For a forced run, both are the Unix epoch, so that it is in the window of no invocation.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (27, '0.1.0');
