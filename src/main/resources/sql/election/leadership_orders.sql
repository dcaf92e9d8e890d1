-- The statements with which PostgresOperatorService writes operator commands. They are read in poll.sql.

-- name: select_candidate
-- Selects the reason why an instance cannot take over, or an empty string if it can. If no instance is specified, it
-- selects any instance that can take over.
SELECT CASE WHEN v.may_take_over THEN '' WHEN v.stale THEN 'silent' ELSE v.candidacy END AS ineligibility_reason,
       i.takes_orders
  FROM instances v JOIN instance_metadata i USING (instance)
 WHERE v.group_name = :group_name AND (v.instance = :instance OR :instance::text IS NULL AND v.may_take_over)
 LIMIT 1;

-- name: insert_handover
INSERT INTO leadership_orders (group_name, action, instance, reason, ordered_by, term, stand_back)
VALUES (:group_name, :action, :instance, :reason, :issued_by, :term, :cooldown_seconds * interval '1 second')
RETURNING id;

-- name: set_paused
-- Pauses or resumes failover, and does nothing if it is already in the requested state. A concurrent term claim waits
-- for the row lock, so it sees the new state.
WITH o AS (
    INSERT INTO leadership_orders (group_name, action, instance, reason, ordered_by, term)
    SELECT group_name, :action, :instance, :reason, :issued_by, term FROM leadership
     WHERE group_name = :group_name AND (paused_by IS NULL) = (:action = 'pause')
    RETURNING id, group_name, action)
UPDATE leadership l SET paused_by = CASE WHEN o.action = 'pause' THEN o.id END
  FROM o WHERE l.group_name = o.group_name;

-- name: set_cordoned
-- Cordons or uncordons an instance. A concurrent term claim waits for the row lock, so it sees the new state.
WITH o AS (
    INSERT INTO leadership_orders (group_name, action, instance, reason, ordered_by, term)
    VALUES (:group_name, :action, :instance, :reason, :issued_by,
            (SELECT term FROM leadership WHERE group_name = :group_name))
    RETURNING id, group_name, instance, action)
UPDATE instance_metadata m SET candidacy = CASE WHEN o.action = 'cordon' THEN 'cordoned' ELSE 'standing' END
  FROM o WHERE m.instance = o.instance AND m.group_name = o.group_name
   AND (m.candidacy = 'cordoned' OR (o.action = 'cordon' AND m.candidacy <> 'draining'));
