-- Replays by time of completion, and bulk operations whose first request is safe to repeat.
ALTER TABLE leadership_orders
    ADD COLUMN replay_completed_range tstzrange,
    ADD COLUMN idempotency_keys text[];

COMMENT ON COLUMN leadership_orders.replay_completed_range IS 'When the signals of a replay were completed. Like replay_range, it also applies when the replay is continued.';
COMMENT ON COLUMN leadership_orders.idempotency_keys IS 'The keys of the requests that began or continued a bulk operation.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (14, '0.1.0');
