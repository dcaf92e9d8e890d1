-- The statements with which CommandTable writes operator commands. They are read in poll.sql.

-- name: select_candidates
-- Selects one instance or all of them, with the reason why it cannot take over, or an empty string if it can.
--
-- An instance learns at its next poll that it has been uncordoned or that its cooldown has ended. Until it has written
-- its row again, it is catching up: the row does not show whether it would accept a nomination.
--
-- The kind of work is read through JSON, because the CLI also runs this before migration 28 has added the column.
SELECT CASE WHEN v.may_take_over AND to_jsonb(i) ->> 'work_kind' = 'none' AND EXISTS (
                 SELECT FROM leadership l JOIN instance_metadata holder USING (instance)
                  WHERE l.group_name = v.group_name AND to_jsonb(holder) ->> 'work_kind' IN ('program', 'session'))
            THEN 'no_work'
            WHEN v.may_take_over THEN '' WHEN v.stale THEN 'silent' ELSE v.candidacy END AS ineligibility_reason,
       EXISTS (SELECT FROM (SELECT ordered_at FROM leadership_orders
                             WHERE group_name = v.group_name AND instance = i.instance AND action = 'uncordon'
                             UNION ALL
                            SELECT h.lost_at + o.stand_back
                              FROM leadership_orders o JOIN leadership_history h USING (group_name, term)
                             WHERE o.group_name = v.group_name AND h.instance = i.instance AND NOT v.may_take_over
                               AND o.action IN ('step-down', 'transfer') AND o.refused IS NULL) AS allowed (at)
                WHERE clock_timestamp() BETWEEN allowed.at AND allowed.at + 2 * i.heartbeat + interval '1 second'
                  AND (v.candidacy IN ('ineligible', 'backoff') OR v.may_take_over AND i.last_heartbeat_at < allowed.at)
       ) AS catching_up
  FROM instances v JOIN instance_metadata i USING (instance)
 WHERE v.group_name = :group_name AND (v.instance = :instance OR :instance::text IS NULL AND NOT v.stale);

-- name: select_pending_handover
SELECT id FROM leadership_orders
 WHERE group_name = :group_name AND term = :term AND action = :action AND instance IS NOT DISTINCT FROM :instance::text
   AND refused IS NULL
 ORDER BY id DESC LIMIT 1;

-- name: insert_handover
INSERT INTO leadership_orders (group_name, action, instance, reason, ordered_by, term, stand_back)
VALUES (:group_name, :action, :instance, :reason, :issued_by, :term, :cooldown_seconds * interval '1 second')
RETURNING id;

-- name: insert_forced_handover
-- This is a statement of its own, because the CLI also runs insert_handover before the column has been added.
INSERT INTO leadership_orders (group_name, action, instance, reason, ordered_by, term, stand_back, forced)
VALUES (:group_name, :action, :instance, :reason, :issued_by, :term, :cooldown_seconds * interval '1 second', true)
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

-- name: select_job
-- Returns a row if the group currently runs a job. As in the history, the short terms of invocations that skipped the
-- job are ignored. A row in leadership_jobs proves less: earlier releases write none, and it outlives the job.
SELECT l.released_at IS NULL AND l.expires_at <= clock_timestamp() AS expired
  FROM leadership l
 WHERE l.group_name = :group_name
   AND (SELECT h.run_started_at IS NOT NULL
          FROM (SELECT * FROM leadership_history WHERE group_name = :group_name ORDER BY term DESC LIMIT 1000) h
         WHERE h.term > (SELECT coalesce(max(term), 0) FROM leadership_orders
                          WHERE group_name = :group_name AND action = 'retire')
           AND (h.run_started_at IS NULL AND h.lost_reason IN ('shutdown', 'unverified')
                AND h.lost_at - h.gained_at < interval '1 minute') IS NOT TRUE
         ORDER BY h.term DESC LIMIT 1);
