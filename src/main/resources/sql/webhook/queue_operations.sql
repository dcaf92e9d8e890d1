-- The statements behind the operator commands for the queue.

-- name: insert_command
-- Adds a command to the audit trail. It belongs to the current term, and is deleted with that term's history.
INSERT INTO leadership_orders
       (group_name, action, term, reason, ordered_by, signal_source, signal_filter, signal_count, finished_at)
VALUES (:group_name, :action, (SELECT term FROM leadership WHERE group_name = :group_name), :reason, :issued_by,
        :source, :filter::text, CASE WHEN :filter::text IS NOT NULL THEN 0 END,
        CASE WHEN :filter::text IS NULL THEN clock_timestamp() END)
RETURNING id;

-- name: record_progress
UPDATE leadership_orders
   SET signal_count = signal_count + :count,
       finished_at = CASE WHEN :finished THEN clock_timestamp() END
 WHERE id = :id;

-- name: insert_pause
INSERT INTO delivery_pauses (group_name, source, reason) VALUES (:group_name, :source, :reason) ON CONFLICT DO NOTHING;

-- name: delete_pauses
DELETE FROM delivery_pauses WHERE group_name = :group_name AND source = :source;

-- name: select_pauses
SELECT nullif(source, '') AS source, paused_at, reason FROM delivery_pauses WHERE group_name = :group_name
 ORDER BY paused_at, source;
