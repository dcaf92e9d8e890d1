-- A step-down or a transfer waits for a session that responds, unless the command is forced. Earlier releases ignore
-- this column, and treat every command as forced.
ALTER TABLE leadership_orders ADD COLUMN forced boolean NOT NULL DEFAULT false;

COMMENT ON COLUMN leadership_orders.forced IS 'Whether a step-down or a transfer enforces the stop timeout of a session.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (30, '0.1.0');
