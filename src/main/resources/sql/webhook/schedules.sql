-- name: select_unfinished
-- Finds the most recent unfinished signal of a schedule. Signals are recognized by their keys, such as
-- report@2026-11-30T05:00:00Z, so that runs from earlier releases and the "allow" policy count too. These keys sort by
-- time, and the colon is the character after the digits. The pattern excludes webhooks that share the source.
--
-- Only the last 1,000 signals are checked, so the cost depends on neither the queue nor the retention period. OFFSET 0
-- keeps the planner from scanning the unfinished deliveries instead.
SELECT s.id, d.status
  FROM (SELECT id, key FROM signals
         WHERE group_name = :group_name AND source = :source
           AND key > :name::text || '@0' AND key < :name::text || '@:'
         ORDER BY key DESC LIMIT 1000) AS s
 CROSS JOIN LATERAL (SELECT status FROM deliveries WHERE signal = s.id OFFSET 0) AS d
 WHERE d.status IN ('QUEUED', 'FAILED', 'PROCESSING')
   AND substr(s.key, length(:name::text) + 2) LIKE '____-__-__T__:__:__Z'
 ORDER BY s.key DESC LIMIT 1;
