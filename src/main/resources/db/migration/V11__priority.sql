-- Earlier releases leave both columns null, and count as priority 0.

ALTER TABLE instance_metadata ADD COLUMN priority integer, ADD COLUMN handover_message text;

COMMENT ON COLUMN instance_metadata.priority IS 'The value of incumbent.instance.priority, or null if the instance runs a release without priorities.';
COMMENT ON COLUMN instance_metadata.handover_message IS 'The latest handover message whose notification appears to be lost. Its recipient polls for it.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (11, '0.1.0');
