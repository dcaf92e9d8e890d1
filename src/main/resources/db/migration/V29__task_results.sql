-- Only the status and the metrics use this column. Version 0.1.0 leaves it null.
ALTER TABLE instance_metadata ADD COLUMN work_tasks jsonb;

COMMENT ON COLUMN instance_metadata.work_tasks IS 'The recurring tasks that application sessions have reported to the instance, with the latest result of each and its term. Null if there has been none.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (29, '0.1.0');
