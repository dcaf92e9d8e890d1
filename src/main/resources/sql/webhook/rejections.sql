-- The requests that were not stored. The time of the last one is last_at if it was authenticated, which means that a
-- webhook was lost, and otherwise last_unauthenticated_at.

-- name: save
-- Replaces the instance's totals, so it can be repeated. A claim locks the same row, so the commit is asynchronous.
UPDATE instance_metadata
   SET rejected_webhooks = (
       SELECT jsonb_agg(jsonb_build_object(
                  'source', source, 'reason', reason, 'count', count,
                  'first_at', statement_timestamp() - first_age * interval '1 ms',
                  CASE WHEN authenticated THEN 'last_at' ELSE 'last_unauthenticated_at' END,
                  statement_timestamp() - last_age * interval '1 ms'))
         FROM unnest(:authenticated::boolean[], :sources::text[], :reasons::text[], :counts::bigint[],
                     :first_ages::bigint[], :last_ages::bigint[])
              AS totals (authenticated, source, reason, count, first_age, last_age))
 WHERE instance = :instance AND set_config('synchronous_commit', 'off', true) IS NOT NULL;

-- name: select
SELECT r.source, r.reason, sum(r.count)::bigint AS count, min(r.first_at) AS first_at, max(last.at) AS last_at,
       max(last.at) > statement_timestamp() - interval '1 hour' AS recent
  FROM instance_metadata i,
       jsonb_to_recordset(i.rejected_webhooks) AS r (source text, reason text, count bigint, first_at timestamptz,
                                                     last_at timestamptz, last_unauthenticated_at timestamptz),
       LATERAL (SELECT CASE WHEN :authenticated THEN r.last_at ELSE r.last_unauthenticated_at END) AS last (at)
 WHERE i.group_name = :group_name AND i.rejected_webhooks IS NOT NULL
   AND last.at > statement_timestamp() - :max_age_ms * interval '1 ms'
 GROUP BY r.source, r.reason ORDER BY max(last.at) DESC LIMIT :limit;
