-- The statements of InstanceTable. Each writes only this instance's own row. Only release 0.1.0 reads takes_orders.

-- name: register
-- The number of Redis replicas is inherited, so that it does not disappear with the rows of earlier instances.
INSERT INTO instance_metadata AS i
    (instance, group_name, hostname, version, name, nonce, candidacy, connections_max, takes_orders,
     stale_after, ttl, margin, heartbeat, priority, released_bid, handover_message, address,
     can_consent, ride_through_obstacle, work_kind, redis_replicas)
VALUES (:instance, :group_name, :hostname, :version, :name, :nonce, :candidacy, :connections_max, true,
        :stale_after_ms * interval '1 ms', :ttl_ms * interval '1 ms', :margin_ms * interval '1 ms',
        :renew_interval_ms * interval '1 ms', :priority, 0, NULL, nullif(:address, ''),
        :can_consent, :ride_through_obstacle, :work_kind,
        (SELECT max(redis_replicas) FROM instance_metadata WHERE group_name = :group_name))
ON CONFLICT (instance) DO NOTHING;
-- This is a separate statement, so that it sees the row of another process that registered the same ID concurrently.
SELECT coalesce((SELECT id FROM database_identity), '00000000-0000-0000-0000-000000000000')::text
  FROM instance_metadata WHERE instance = :instance AND nonce = :nonce;

-- name: upsert
-- Writes a heartbeat, or marks a bid and all earlier ones as released, so that a late claim is rejected. A claim, a
-- release and a cordon all lock this row, which serializes them.
--
-- The row is recreated if it has been deleted, and its nonce never changes. A candidacy that an operator set is
-- preserved, unless this instance is draining.
INSERT INTO instance_metadata AS i
    (instance, group_name, hostname, version, name, nonce, candidacy, connections_max, takes_orders,
     stale_after, ttl, margin, heartbeat, priority, released_bid, handover_message, address,
     can_consent, ride_through_obstacle, work_kind, redis_replicas)
VALUES (:instance, :group_name, :hostname, :version, :name, :nonce, :candidacy, :connections_max, true,
        :stale_after_ms * interval '1 ms', :ttl_ms * interval '1 ms', :margin_ms * interval '1 ms',
        :renew_interval_ms * interval '1 ms', :priority, :released_bid, nullif(:handover_message, ''),
        nullif(:address, ''), :can_consent, :ride_through_obstacle, :work_kind, :redis_replicas)
ON CONFLICT (instance) DO UPDATE SET
       candidacy = CASE WHEN excluded.candidacy = 'draining'
                          OR i.candidacy IN ('standing', 'unhealthy', 'detached', 'backoff', 'ineligible',
                                             'program_missing', 'adopting')
                        THEN excluded.candidacy ELSE i.candidacy END,
       handover_message = excluded.handover_message, work = nullif(:work, ''),
       work_started_at = clock_timestamp() - nullif(:work_starting_ms, -1) * interval '1 ms',
       work_start_timeout = nullif(:work_start_timeout_ms, -1) * interval '1 ms',
       work_stable_at = CASE WHEN :work_is_stable THEN clock_timestamp() ELSE i.work_stable_at END,
       last_heartbeat_at = CASE WHEN :is_heartbeat THEN clock_timestamp() ELSE i.last_heartbeat_at END,
       can_consent = excluded.can_consent, ride_through_obstacle = excluded.ride_through_obstacle,
       ride_through_state = nullif(:ride_through_state, ''), ride_through_warning = nullif(:ride_through_warning, ''),
       redis_replicas = greatest(i.redis_replicas, excluded.redis_replicas),
       released_bid = greatest(i.released_bid, excluded.released_bid);

-- name: list_standbys
-- Lists the possible successors. Standbys confirm once per renew interval, so a confirmation older than two intervals
-- is ignored. An instance sends a heartbeat just as often, so it counts as gone after one TTL.
--
-- After a promotion, no standby counts as confirmed until the leader has renewed its term on the new timeline. The
-- successor's claim could otherwise have to wait.
SELECT i.instance, i.priority, failures.*, kinds.*,
       coalesce(i.stands_by_for = :term AND i.last_heartbeat_at
           BETWEEN clock_timestamp() - 2 * i.heartbeat AND clock_timestamp() + 2 * i.heartbeat, false)
       AND NOT EXISTS (SELECT FROM leadership WHERE group_name = :group_name AND timeline <> incumbent_timeline())
           AS confirmed
  FROM instances v JOIN instance_metadata i USING (instance) CROSS JOIN LATERAL (
    SELECT array_agg(f.instance ORDER BY f.term, f.failed_at, f.number) AS failed_instances,
           array_agg(abs(1000 * extract(epoch FROM statement_timestamp() - f.failed_at))::bigint
                     ORDER BY f.term, f.failed_at, f.number) AS failure_ages,
           array_agg(f.quick ORDER BY f.term, f.failed_at, f.number) AS quick_failures
      FROM instance_failures f WHERE f.instance = i.instance) failures CROSS JOIN (
    SELECT coalesce(array_agg(m.instance), '{}') AS live_instances, coalesce(array_agg(m.work_kind), '{}') AS work_kinds
      FROM instance_metadata m
     WHERE m.group_name = :group_name AND m.instance <> :instance AND m.candidacy <> 'draining'
       AND m.last_heartbeat_at BETWEEN clock_timestamp() - m.ttl AND clock_timestamp() + m.ttl) kinds
 WHERE v.group_name = :group_name AND v.may_take_over
   AND i.last_heartbeat_at >= clock_timestamp() - i.ttl
 ORDER BY i.last_heartbeat_at DESC;
