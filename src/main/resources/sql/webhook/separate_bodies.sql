-- The statements of WaitingResends and SeparateBodies.

-- name: select_known
-- Returns the requests that may repeat a stored one. Each has either a key or the digest of its fingerprint. OFFSET 0
-- keeps the planner from using any index of signal_requests other than the one on the digest.
SELECT i.n
  FROM (SELECT) route, unnest(:sources::text[], :keys::text[], :digests::bytea[])
       WITH ORDINALITY AS i (source, key, digest, n)
 CROSS JOIN LATERAL (
       SELECT FROM signals s WHERE s.group_name = :group_name AND s.source = i.source AND s.key = i.key
        UNION ALL
       SELECT FROM (SELECT group_name, source FROM signal_requests
                     WHERE body_digest = i.digest AND NOT confirmed OFFSET 0) AS r
        WHERE r.group_name = :group_name AND r.source = i.source
        LIMIT 1) AS known
   FOR KEY SHARE OF route;

-- name: fill_from_parts
-- Joins the parts that BodyTransfer has sent. The row has become either a signal, or a duplicate whose content is kept.
WITH joined AS MATERIALIZED (
    SELECT coalesce(string_agg(decode(current_setting('incumbent.body_part_' || n), 'base64'), '' ORDER BY n), '')
      FROM generate_series(1, :parts::integer) AS n),
kept AS (
    UPDATE signal_requests SET body = (TABLE joined)
     WHERE group_name = :group_name AND source = :source AND key = :key AND reserved_id = :id)
UPDATE signals SET body = (TABLE joined) WHERE id = :id;

-- name: fill_from_copies
-- Gives each kept duplicate the same bytes from its signal or from another duplicate, and returns those for which there
-- are none. Equal digests would not do, because they ignore whitespace and the order of fields.
WITH filled AS (
    UPDATE signal_requests r
       SET body = coalesce(
               (SELECT s.body FROM signals s WHERE s.id = r.duplicate_of AND sha256(s.body) = i.hash),
               (SELECT d.body FROM signal_requests d
                 WHERE d.duplicate_of IS NOT NULL AND substr(d.body_digest, 1, 8) = substr(r.body_digest, 1, 8)
                   AND sha256(d.body) = i.hash LIMIT 1))
      FROM unnest(:sources::text[], :keys::text[], :ids::uuid[], :hashes::bytea[]) AS i (source, key, id, hash)
     WHERE r.group_name = :group_name AND r.source = i.source AND r.key = i.key AND r.reserved_id = i.id
    RETURNING i.id, r.body IS NULL AS missing)
SELECT id FROM filled WHERE missing;
