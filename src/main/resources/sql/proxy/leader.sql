-- The statement of LeaderQuery.

-- name: select_leader
-- The expiry is ignored, because a leader can keep its term through an outage. Its own proxy knows whether it may act.
SELECT l.term, l.instance, i.address, i.nonce
  FROM leadership l JOIN instance_metadata i USING (instance)
 WHERE l.group_name = :group_name AND l.released_at IS NULL AND i.address IS NOT NULL;
