-- Earlier releases leave this column null. Their instances are ranked as before.
ALTER TABLE instance_metadata ADD COLUMN work_kind text;

COMMENT ON COLUMN instance_metadata.work_kind IS 'What the instance runs as the leader: program, session, job or none. An instance with none ranks last while a live member of its group has program or session.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (28, '0.1.0');
