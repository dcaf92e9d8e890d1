-- name: release
-- Marks all of the instances' bids as released, so that a late claim is rejected, and then releases the term. The
-- instance row is locked first, which serializes the release with any concurrent claim. In maintenance mode, the term
-- is left to expire, because a crashed leader must not be replaced.
UPDATE instance_metadata SET released_bid = 9223372036854775807, candidacy = 'draining'
 WHERE group_name = :group_name AND instance = ANY (:instances::text[]);
WITH released AS (
    UPDATE leadership
       SET released_at = least(clock_timestamp(), expires_at), successor = NULL, reservation = NULL
     WHERE group_name = :group_name AND instance = ANY (:instances::text[]) AND released_at IS NULL
       AND paused_by IS NULL
    RETURNING group_name, term, released_at)
UPDATE leadership_history h SET lost_reason = 'crashed', lost_at = greatest(h.gained_at, r.released_at)
  FROM released r
 WHERE h.group_name = r.group_name AND h.term = r.term AND h.lost_at IS NULL;

-- name: expire_signal_claims
-- Expires the instances' signal claims immediately. The WHERE clause is written to match the index on pending retries.
-- It uses statement_timestamp() because clock_timestamp() cannot be used in an index scan. Locked rows are skipped
-- because another transaction is already updating them.
UPDATE deliveries d SET due_at = clock_timestamp()
 WHERE d.signal IN (
       SELECT signal FROM deliveries
        WHERE group_name = :group_name AND status IN ('QUEUED', 'FAILED', 'PROCESSING') AND NOT held AND attempt > 0
          AND due_at > statement_timestamp() AND status = 'PROCESSING'
          AND claimed_by = ANY (:instances::text[])
          FOR NO KEY UPDATE SKIP LOCKED);
