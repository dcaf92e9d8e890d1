-- What monitoring needs to know about a job, independently of the history retention.
CREATE TABLE leadership_jobs (
    group_name     text NOT NULL,
    expect_every   interval,
    expected_since timestamptz,
    succeeded_at   timestamptz,
    missed_since   timestamptz,
    CONSTRAINT leadership_jobs_pk PRIMARY KEY (group_name),
    CONSTRAINT leadership_jobs_expected_since CHECK ((expect_every IS NULL) = (expected_since IS NULL))
);

COMMENT ON TABLE leadership_jobs IS 'The groups in which "incumbent run --once" has been invoked. The runs are in leadership_history.';
COMMENT ON COLUMN leadership_jobs.group_name IS 'The election group, which identifies the job.';
COMMENT ON COLUMN leadership_jobs.expect_every IS 'How often the job should succeed, or null if it cannot become overdue.';
COMMENT ON COLUMN leadership_jobs.expected_since IS 'When expect_every was first set. Changing the interval does not change this time.';
COMMENT ON COLUMN leadership_jobs.succeeded_at IS 'When a run last ended with exit code 0. Earlier releases do not update it.';
COMMENT ON COLUMN leadership_jobs.missed_since IS 'The start of the window of the latest invocation that gave up during an outage. Its run was missed unless a run has started since.';
COMMENT ON COLUMN leadership_history.run_exit_code IS 'The exit code of the job if it ended on its own, 124 if it timed out, and null if it was interrupted. While run_outcome is null, the exit code that caused the latest restart, if any.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (16, '0.1.0');
