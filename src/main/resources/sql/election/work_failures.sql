-- The statements of FailureTable. Failures are read through the view instance_failures.

-- name: save
INSERT INTO work_failures (instance, number, group_name, name, hostname, term, failed_at, cause, exit_code, quick)
VALUES (:instance, :number, :group_name, :name, :hostname, :term, clock_timestamp() - :age_ms * interval '1 ms',
        :cause, nullif(:exit_code, 0), :quick)
ON CONFLICT DO NOTHING;
-- Only a new failure makes the table grow, so this is also the time to delete old ones.
DELETE FROM work_failures
 WHERE (instance, number) IN (
       SELECT instance, number FROM work_failures
        WHERE group_name = :group_name
          AND (failed_at < clock_timestamp() - interval '1 day'
               OR (instance, number) IN (SELECT instance, number FROM work_failures
                                          WHERE group_name = :group_name AND name = :name
                                          ORDER BY term DESC, number DESC OFFSET :kept))
          FOR UPDATE SKIP LOCKED);
