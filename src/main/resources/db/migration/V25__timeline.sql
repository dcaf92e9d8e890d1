-- Lets the election detect that a replica has been promoted. Earlier releases leave these columns unchanged.
ALTER TABLE leadership
    ADD COLUMN timeline bigint,
    ADD COLUMN redis_witness text,
    ADD COLUMN promotion_timeline bigint,
    ADD COLUMN promotion_seen_at timestamptz,
    ADD COLUMN promotion_wait interval;

COMMENT ON COLUMN leadership.timeline IS 'The timeline of the server at the latest claim or renewal. If the server''s differs, later terms may have been lost. Null if the server hides it, or if the lease is in PostgreSQL.';
COMMENT ON COLUMN leadership.redis_witness IS 'Identifies the Redis primary and its data at the latest claim or renewal. While Redis reports the same value, it knows every term since then.';
COMMENT ON COLUMN leadership.promotion_timeline IS 'The timeline of the server, once an instance has seen that it differs from the one in this row. The next claim or renewal clears it.';
COMMENT ON COLUMN leadership.promotion_seen_at IS 'When promotion_timeline was first seen.';
COMMENT ON COLUMN leadership.promotion_wait IS 'How long after promotion_seen_at the leader of a lost term may still be active.';

-- pg_control_checkpoint() is no substitute, because it reports the old timeline until the first checkpoint after a
-- promotion. Some managed services deny these functions or do not implement them, which must not abort a claim.
CREATE FUNCTION incumbent_timeline() RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ('x' || pg_catalog.left(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 8))::bit(32)::bigint;
EXCEPTION WHEN OTHERS THEN
    RETURN NULL;
END $$;

COMMENT ON FUNCTION incumbent_timeline IS 'Returns the timeline of the primary, or null if the caller cannot read it.';

-- The function runs with the caller's privileges. The grant is explicit, because default privileges may revoke it.
GRANT EXECUTE ON FUNCTION incumbent_timeline TO PUBLIC;

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (25, '0.1.0');
