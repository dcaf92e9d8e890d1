-- Failures count as consecutive by how long the work was ready between them. An exit with code 0 soon after the start
-- is recorded for the status, but does not count against its instance.

-- A query locks the view before its tables, so the same order here prevents a deadlock.
CREATE OR REPLACE VIEW instance_failures AS
SELECT i.instance, f.instance AS failed_instance, f.number, f.term, f.failed_at, f.cause, f.quick
  FROM instance_metadata i
  JOIN work_failures f ON f.group_name = i.group_name AND f.name = i.name AND f.cause <> 'exited_early'
  LEFT JOIN instance_metadata p ON p.instance = f.instance
 WHERE (f.instance = i.instance OR coalesce(p.last_heartbeat_at, f.failed_at) <= i.started_at)
   AND NOT EXISTS (
       SELECT FROM leadership_orders o JOIN instance_metadata u USING (instance)
        WHERE o.group_name = f.group_name AND o.action = 'uncordon' AND o.ordered_at >= f.failed_at AND u.name = f.name
          AND (f.instance = u.instance OR coalesce(p.last_heartbeat_at, f.failed_at) <= u.started_at));

ALTER TABLE work_failures
    ADD COLUMN ready_for interval,
    ADD COLUMN ready_afterward interval NOT NULL DEFAULT '0';

COMMENT ON COLUMN work_failures.ready_for IS 'How long the work had been ready when it failed. It is null if an earlier release wrote the row, or if the session may have closed on purpose. Such a failure affects the status only if it is quick.';
COMMENT ON COLUMN work_failures.ready_afterward IS 'The longest time that the work has been ready since this failure, on any instance, up to ten minutes.';
COMMENT ON COLUMN work_failures.cause IS 'One of exited, exited_early, reported, disconnected, unresponsive, unhealthy, not_ready and crashed. Later releases may add values.';
COMMENT ON COLUMN instance_metadata.work IS 'The state of the work: starting, running, failed, stopping, overdue or stopped. It is null if the instance has no work.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (20, '0.1.0');
