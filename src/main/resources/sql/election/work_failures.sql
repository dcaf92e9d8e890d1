-- The statements of FailureTable. Failures are read through the view instance_failures.

-- name: save
INSERT INTO work_failures
    (instance, number, group_name, name, hostname, term, failed_at, cause, exit_code, quick, ready_for)
VALUES (:instance, :number, :group_name, :name, :hostname, :term, clock_timestamp() - :age_ms * interval '1 ms',
        :cause, nullif(:exit_code, -1), :quick, nullif(:ready_ms, -1) * interval '1 ms')
ON CONFLICT DO NOTHING;

-- name: save_progress
-- Applies only to the failures before the run, so a late or repeated write cannot hide a later failure.
UPDATE work_failures SET ready_afterward = :ready_ms * interval '1 ms'
 WHERE group_name = :group_name AND (term, number) <= (:term, :failures_before)
   AND ready_afterward < :ready_ms * interval '1 ms';

-- name: save_tasks
-- Replaces the tasks in this instance's own row, unless the write is late.
UPDATE instance_metadata
   SET work_tasks = jsonb_build_object('version', :version::bigint, 'tasks', (
           SELECT coalesce(jsonb_agg(t), '[]')
             FROM unnest(:names::text[], :declared::boolean[], :terms::bigint[], :failing::boolean[])
                  t (name, declared, term, failing)))
 WHERE instance = :instance AND coalesce((work_tasks ->> 'version')::bigint, 0) < :version;

-- name: save_crashes
-- Records a failure for each recent leader that died while its work was running, as when a container runs out of
-- memory. An expired term alone could also mean a partition, so a later instance of the same name must exist.
INSERT INTO work_failures (instance, number, group_name, name, hostname, term, failed_at, cause, quick, ready_for)
SELECT p.instance, 0, p.group_name, p.name, p.hostname, h.term, greatest(p.last_heartbeat_at, h.gained_at), 'crashed',
       coalesce(p.work_stable_at < h.gained_at, true),
       CASE WHEN p.work = 'running' THEN greatest(p.last_heartbeat_at - h.gained_at, '0') ELSE '0' END
  FROM (SELECT * FROM leadership_history WHERE group_name = :group_name ORDER BY term DESC LIMIT 10) h
  JOIN instance_metadata p USING (instance)
 WHERE h.lost_reason IN ('expired', 'crashed') AND p.work IN ('starting', 'running')
   AND p.last_heartbeat_at BETWEEN clock_timestamp() - interval '1 hour' AND h.lost_at
   AND EXISTS (SELECT FROM instance_metadata later
                WHERE later.group_name = p.group_name AND later.name = p.name
                  AND later.started_at > p.last_heartbeat_at)
ON CONFLICT DO NOTHING;

-- name: delete_old
DELETE FROM work_failures
 WHERE (instance, number) IN (
       SELECT instance, number FROM work_failures
        WHERE group_name = :group_name
          AND (failed_at < clock_timestamp() - interval '1 day'
               OR (instance, number) IN (SELECT instance, number FROM work_failures
                                          WHERE group_name = :group_name AND name = :name
                                          ORDER BY term DESC, failed_at DESC OFFSET :kept))
          FOR UPDATE SKIP LOCKED);
