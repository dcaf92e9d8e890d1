-- Earlier releases leave this column null.
ALTER TABLE instance_metadata ADD COLUMN rejected_webhooks jsonb;

COMMENT ON COLUMN instance_metadata.rejected_webhooks IS 'The webhooks that the instance authenticated but did not store: an array of source, reason, count, first_at and last_at. Only the status uses it.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (22, '0.1.0');
