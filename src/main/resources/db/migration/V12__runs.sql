-- A term has at most one run of an "incumbent run --once" job, so the run is part of the term's row and is deleted
-- with it. All of these columns are null if no job started in the term, and in the terms of earlier releases.

ALTER TABLE leadership_history
    ADD COLUMN run_started_at timestamptz,
    ADD COLUMN run_invoked tstzrange,
    ADD COLUMN run_command_digest text,
    ADD COLUMN run_ended_at timestamptz,
    ADD COLUMN run_outcome text,
    ADD COLUMN run_exit_code integer;

COMMENT ON COLUMN leadership_history.run_started_at IS 'When the run was recorded, immediately before the job started.';
COMMENT ON COLUMN leadership_history.run_invoked IS 'The earliest and the latest time at which the invocation can have begun.';
COMMENT ON COLUMN leadership_history.run_command_digest IS 'A SHA-256 digest of the group and the command. The command is not stored, because arguments can contain secrets.';
COMMENT ON COLUMN leadership_history.run_ended_at IS 'When the result of the run was recorded.';
COMMENT ON COLUMN leadership_history.run_outcome IS 'exited (the job ended on its own), timed_out or interrupted. Other values may be added. If this is null, the job is running, or its outcome is unknown because the term has ended.';
COMMENT ON COLUMN leadership_history.run_exit_code IS 'The exit code of the job if it ended on its own, 124 if it timed out, and null if it was interrupted.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (12, '0.1.0');
