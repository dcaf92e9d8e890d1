-- The state and the failures of the work, which is a long-running program or an application session.

CREATE TABLE work_failures (
    instance   text        NOT NULL,
    number     bigint      NOT NULL,
    group_name text        NOT NULL,
    name       text        NOT NULL,
    hostname   text        NOT NULL,
    term       bigint      NOT NULL,
    failed_at  timestamptz NOT NULL,
    cause      text        NOT NULL,
    exit_code  integer,
    quick      boolean     NOT NULL,
    CONSTRAINT work_failures_pk PRIMARY KEY (instance, number)
);

CREATE INDEX work_failures_name ON work_failures (group_name, name, failed_at);

COMMENT ON TABLE work_failures IS 'The most recent failures of the work for each instance name.';
COMMENT ON COLUMN work_failures.instance IS 'The ID of the instance on which the work failed.';
COMMENT ON COLUMN work_failures.number IS 'Counts the failures of that instance, so that a repeated write adds no row. It is 0 for a crash, which another instance records.';
COMMENT ON COLUMN work_failures.group_name IS 'The election group.';
COMMENT ON COLUMN work_failures.name IS 'The name of the instance, which survives a restart.';
COMMENT ON COLUMN work_failures.hostname IS 'The host or pod of the instance.';
COMMENT ON COLUMN work_failures.term IS 'The term in which the work failed.';
COMMENT ON COLUMN work_failures.failed_at IS 'When the work failed.';
COMMENT ON COLUMN work_failures.cause IS 'One of exited, reported, disconnected, unresponsive, unhealthy and crashed. Later releases may add values.';
COMMENT ON COLUMN work_failures.exit_code IS 'The exit code of the program, or null for any other cause.';
COMMENT ON COLUMN work_failures.quick IS 'Whether the work failed within a minute of its start.';

-- Names are not unique. An instance that has sent a heartbeat since another one started is not its predecessor.
CREATE VIEW instance_failures AS
SELECT i.instance, f.instance AS failed_instance, f.number, f.term, f.failed_at, f.cause, f.quick
  FROM instance_metadata i
  JOIN work_failures f ON f.group_name = i.group_name AND f.name = i.name
  LEFT JOIN instance_metadata p ON p.instance = f.instance
 WHERE (f.instance = i.instance OR coalesce(p.last_heartbeat_at, f.failed_at) <= i.started_at)
   AND NOT EXISTS (
       SELECT FROM leadership_orders o JOIN instance_metadata u USING (instance)
        WHERE o.group_name = f.group_name AND o.action = 'uncordon' AND o.ordered_at >= f.failed_at AND u.name = f.name
          AND (f.instance = u.instance OR coalesce(p.last_heartbeat_at, f.failed_at) <= u.started_at));

COMMENT ON VIEW instance_failures IS 'The failures that count against each instance: its own, and those of earlier instances of its name that ended before it started. Uncordoning an instance clears the failures that count against it.';
COMMENT ON COLUMN instance_failures.instance IS 'The ID of the instance against which the failure counts.';
COMMENT ON COLUMN instance_failures.failed_instance IS 'The ID of the instance on which the work failed.';
COMMENT ON COLUMN instance_failures.number IS 'The number of the failure on that instance.';
COMMENT ON COLUMN instance_failures.term IS 'The term in which the work failed.';
COMMENT ON COLUMN instance_failures.failed_at IS 'When the work failed.';
COMMENT ON COLUMN instance_failures.cause IS 'How the work failed.';
COMMENT ON COLUMN instance_failures.quick IS 'Whether the work failed within a minute of its start.';

ALTER TABLE instance_metadata ADD COLUMN work text, ADD COLUMN work_stable_at timestamptz;

COMMENT ON COLUMN instance_metadata.work IS 'One of running, stopping, overdue (a failback has waited longer than the stop timeout) and stopped. Null if the instance has neither a long-running program nor a session socket, or runs an earlier release.';
COMMENT ON COLUMN instance_metadata.work_stable_at IS 'The latest time at which the work was known to have run for a minute without interruption.';

ALTER TABLE leadership_history ADD COLUMN work_overran boolean NOT NULL DEFAULT false;

COMMENT ON COLUMN leadership_history.work_overran IS 'Whether the work did not stop within its time limit at the end of the term.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (15, '0.1.0');
