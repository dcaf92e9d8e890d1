-- Earlier releases leave these columns null.

ALTER TABLE instance_metadata
    ADD COLUMN redis_replicas integer,
    ADD COLUMN can_consent boolean,
    ADD COLUMN ride_through_obstacle text;

COMMENT ON COLUMN instance_metadata.redis_replicas IS 'The most online Redis replicas that the group has seen, as far as this instance knows. A new instance inherits the number, so that it outlives the retention.';
COMMENT ON COLUMN instance_metadata.can_consent IS 'Whether the instance would consent if the leader had to ride through a PostgreSQL outage. Only the status uses it.';
COMMENT ON COLUMN instance_metadata.ride_through_obstacle IS 'Why the instance, as the leader, could not ride through a PostgreSQL outage, or an empty string if it could. Only the status uses it.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (17, '0.1.0');
