-- A command that continues a bulk operation begins one of its own, so it has its own preview, result and audit record.

ALTER TABLE signal_operations ADD COLUMN predecessor uuid;

COMMENT ON COLUMN signal_operations.predecessor IS 'The unfinished operation whose remaining signals this one selects, or null.';
COMMENT ON COLUMN signal_operations.name_digest IS 'Identifies the operation, so that a repeated command can continue it. Null until a dry run is confirmed, and after the original caller has continued the operation. If a different caller has continued it, the identity of the original caller is appended.';
COMMENT ON COLUMN signal_operations.idempotency_keys IS 'The digests that identify repetitions of the first request.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (34, '0.1.0');
