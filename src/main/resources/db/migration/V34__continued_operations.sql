-- A command that continues a bulk operation begins one of its own, so it has its own preview, result and audit record.

ALTER TABLE signal_operations
    ADD COLUMN predecessor uuid,
    ADD COLUMN superseded  boolean NOT NULL DEFAULT false,
    ADD COLUMN started_by  text,
    ADD COLUMN principal   text;

COMMENT ON COLUMN signal_operations.predecessor IS 'The unfinished operation whose remaining signals this one selects, or null.';
COMMENT ON COLUMN signal_operations.superseded IS 'Whether another operation has taken over. Only the same principal can then continue this one.';
COMMENT ON COLUMN signal_operations.started_by IS 'The caller, as the audit trail describes it. It changes if the same principal continues the operation from another address.';
COMMENT ON COLUMN signal_operations.principal IS 'The fingerprint of the caller''s token, or its address if it has no token.';
COMMENT ON COLUMN signal_operations.phase IS 'SELECTING, TAKING_OVER, SELECTED, CHANGING or FINISHED.';
COMMENT ON COLUMN signal_operations.next_arrival IS 'The lowest number of arrival that the next batch to take over or change can have.';
COMMENT ON COLUMN signal_operations.name_digest IS 'Identifies the operation, so that a repeated command can continue it. Null until a dry run is confirmed, and after its own caller has continued it.';
COMMENT ON COLUMN signal_operations.idempotency_keys IS 'The digests that identify repetitions of the first request.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (34, '0.1.0');
