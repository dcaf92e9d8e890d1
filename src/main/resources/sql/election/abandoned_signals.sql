-- name: select_abandoned_groups
-- Returns, for each abandoned group, the number of queued signals and a statement that moves them to the current group.
-- Both skip signals whose key already exists in the current group.
--
-- For a key that was derived from the body, the statement negates key_use, so that it cannot collide with a later use
-- of the same key. The three alternatives on held and attempt match the three partial indexes on unfinished deliveries.
-- The positional placeholders belong to the PostgreSQL format function and stand for the schema, the current group, and
-- the abandoned group.
SELECT l.group_name, waiting.signals, format(
       'WITH moved AS (UPDATE %1$I.signals s SET group_name = %2$L, key_use = -abs(s.key_use)'
       ' WHERE group_name = %3$L'
       ' AND NOT EXISTS (SELECT FROM %1$I.signals n WHERE n.group_name = %2$L'
       ' AND n.source = s.source AND n.key = s.key AND n.key_use = -abs(s.key_use)) RETURNING id)'
       ' UPDATE %1$I.deliveries d SET group_name = %2$L FROM moved WHERE d.signal = moved.id',
       current_schema(), :group_name::text, l.group_name)
  FROM leadership l, LATERAL (
       SELECT count(*) AS signals FROM deliveries d JOIN signals s ON s.id = d.signal
        WHERE d.group_name = l.group_name COLLATE "C" AND d.status IN ('QUEUED', 'FAILED', 'PROCESSING')
          AND (NOT d.held AND d.attempt = 0 OR NOT d.held AND d.attempt > 0
               OR d.held AND d.ordering_key IS NOT NULL)
          AND NOT EXISTS (SELECT FROM signals n
                           WHERE n.group_name = :group_name AND n.source = s.source AND n.key = s.key
                             AND n.key_use = -abs(s.key_use))) waiting
 WHERE l.group_name COLLATE "C" <> :group_name AND waiting.signals > 0
   AND NOT EXISTS (SELECT FROM instance_metadata i
                    WHERE i.group_name = l.group_name AND i.candidacy <> 'draining'
                      AND i.last_heartbeat_at > clock_timestamp() - i.stale_after);
