-- Only the status and the metrics use these columns. Earlier releases leave them null.
ALTER TABLE instance_metadata
    ADD COLUMN failing_store text,
    ADD COLUMN store_error text,
    ADD COLUMN work_started_at timestamptz,
    ADD COLUMN work_start_timeout interval,
    ADD COLUMN ride_through_state text,
    ADD COLUMN ride_through_warning text;

COMMENT ON COLUMN instance_metadata.failing_store IS 'The store whose checks the instance keeps failing as a standby: redis or postgres. The instance still bids and accepts nominations.';
COMMENT ON COLUMN instance_metadata.store_error IS 'The error code of the latest check of failing_store.';
COMMENT ON COLUMN instance_metadata.work_started_at IS 'When the work began to start. Null unless it is starting.';
COMMENT ON COLUMN instance_metadata.work_start_timeout IS 'How long the work may take to become ready. Null unless it is starting and has a limit.';
COMMENT ON COLUMN instance_metadata.ride_through_state IS 'Whether a ride-through is available, unavailable or unsafe. Null unless the instance is a leader that is configured to ride through PostgreSQL outages.';
COMMENT ON COLUMN instance_metadata.ride_through_warning IS 'Why a ride-through would be unsafe.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (24, '0.1.0');
