-- What monitoring needs to know about a job, independently of the history retention.
CREATE TABLE leadership_jobs (
    group_name     text NOT NULL,
    expect_every   interval,
    expected_since timestamptz,
    succeeded_at   timestamptz,
    CONSTRAINT leadership_jobs_pk PRIMARY KEY (group_name),
    CONSTRAINT leadership_jobs_expected_since CHECK ((expect_every IS NULL) = (expected_since IS NULL))
);

COMMENT ON TABLE leadership_jobs IS 'The groups in which "incumbent run --once" has been invoked. The runs are in leadership_history.';
COMMENT ON COLUMN leadership_jobs.group_name IS 'The election group, which identifies the job.';
COMMENT ON COLUMN leadership_jobs.expect_every IS 'How often the job should succeed, or null if it cannot become overdue.';
COMMENT ON COLUMN leadership_jobs.expected_since IS 'When expect_every was first set. Changing the interval does not change this time.';
COMMENT ON COLUMN leadership_jobs.succeeded_at IS 'When a run last ended with exit code 0. Earlier releases do not update it.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (16, '0.1.0');
