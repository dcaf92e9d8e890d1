-- The statements of PollQuery.

-- name: poll
-- Returns one row for each pending step-down command, or a single row if there is none. All other columns are the same
-- in every row; see the records ActiveCommands and Peers for their meaning.
--
-- The statement also refreshes the instance heartbeat, so that other instances detect a crashed standby within one TTL
-- without an additional round trip. It never waits for a row lock, a disk flush or a synchronous replica. The heartbeat
-- also dates the confirmation in stands_by_for, which must not be extended here because it shows that the standby is
-- bidding. A recent confirmation is therefore left alone, and an older one is cleared.
--
-- A store error is published here, because the other writes to the row are part of a claim or a release, and fail if
-- a privilege for those is missing.
WITH refreshed AS (
    UPDATE instance_metadata SET last_heartbeat_at = clock_timestamp(), stands_by_for = NULL,
           failing_store = nullif(:failing_store, ''), store_error = nullif(:store_error, '')
     WHERE instance = (
           SELECT i.instance FROM instance_metadata i
            WHERE i.instance = :instance
              AND (i.stands_by_for IS NULL
                   OR i.last_heartbeat_at NOT BETWEEN clock_timestamp() - i.heartbeat AND clock_timestamp())
              FOR UPDATE OF i SKIP LOCKED)
    RETURNING set_config('synchronous_commit', 'off', true)),
-- If several commands made this instance step down, the longest cooldown applies. Uncordoning the instance cancels the
-- cooldown, and so does its reelection after a failed handover.
cooldown AS (
    SELECT greatest(0, 1000 * extract(epoch FROM
           max(coalesce(h.lost_at, clock_timestamp()) + b.stand_back) - clock_timestamp()))::bigint AS millis
      FROM leadership_orders b JOIN leadership_history h USING (group_name, term)
     WHERE b.group_name = :group_name AND h.instance = :instance AND b.stand_back > '0'
       AND b.refused IS NULL AND b.id <> ALL (string_to_array(:rejected_commands, ',')::bigint[])
       AND coalesce(h.lost_reason, 'stepped_down') = 'stepped_down'
       AND NOT EXISTS (SELECT FROM leadership_orders u
                        WHERE u.instance = :instance AND u.action = 'uncordon' AND u.id > b.id)
       AND NOT EXISTS (SELECT FROM leadership_history later
                        WHERE later.group_name = h.group_name AND later.term > h.term AND later.instance = h.instance
                          AND later.lost_reason IS DISTINCT FROM 'unverified')),
standbys AS (
    SELECT coalesce(array_agg(m.instance), '{}') AS instances,
           coalesce(array_agg(coalesce(m.priority, 0)), '{}') AS priorities,
           bool_or(m.store_error = 'locked') AS locked
      FROM instance_metadata m
     WHERE m.group_name = :group_name AND m.instance <> :instance AND m.candidacy = 'standing'
       AND m.last_heartbeat_at BETWEEN clock_timestamp() - m.ttl AND clock_timestamp() + m.ttl
       AND NOT EXISTS (SELECT FROM leadership l WHERE l.group_name = m.group_name AND l.instance = m.instance)),
kinds AS (
    SELECT coalesce(array_agg(m.instance), '{}') AS live_instances, coalesce(array_agg(m.work_kind), '{}') AS work_kinds
      FROM instance_metadata m
     WHERE m.group_name = :group_name AND m.instance <> :instance AND m.candidacy <> 'draining'
       AND m.last_heartbeat_at BETWEEN clock_timestamp() - m.ttl AND clock_timestamp() + m.ttl),
-- After the clock was set back, a failure can lie in the future. It must not count as the most recent one until then.
failures AS (
    SELECT array_agg(f.instance ORDER BY f.term, f.failed_at, f.number) AS failed_instances,
           array_agg(abs(1000 * extract(epoch FROM statement_timestamp() - f.failed_at))::bigint
                     ORDER BY f.term, f.failed_at, f.number) AS failure_ages,
           array_agg(f.quick ORDER BY f.term, f.failed_at, f.number) AS quick_failures
      FROM standbys JOIN instance_failures f ON f.instance = ANY (standbys.instances || :instance::text)),
-- The instances whose consent the leader may need: those with a recent heartbeat, and those that were running at the
-- previous term's last renewal or since. After an outage, the latter may not have reconnected yet.
members AS (
    SELECT coalesce(array_agg(m.instance), '{}') AS member_instances,
           coalesce(array_agg(extract(epoch FROM m.last_heartbeat_at)::text), '{}') AS member_heartbeats,
           coalesce(array_agg((1000 * extract(epoch FROM silence.length))::bigint), '{}') AS member_silence_millis,
           coalesce(array_agg(m.candidacy = 'draining'), '{}') AS members_stopped,
           coalesce(array_agg(CASE WHEN m.last_heartbeat_at < clock_timestamp() - 1.5 * m.heartbeat THEN 'SILENT'
                                   WHEN m.can_consent THEN 'CONSENTS' ELSE 'CANNOT_CONSENT' END), '{}')
               AS member_prospects
      FROM leadership l
      LEFT JOIN LATERAL (SELECT g.renewed_at FROM leadership_gap g
                          WHERE g.group_name = l.group_name AND g.term < l.term
                          ORDER BY g.term DESC, g.began_at DESC LIMIT 1) previous ON true
      JOIN instance_metadata m ON m.group_name = l.group_name AND m.instance <> :instance,
           LATERAL (SELECT greatest(2 * l.ttl, 2 * m.ttl)) silence (length)
     WHERE :lists_members AND l.group_name = :group_name AND l.instance = :instance
       AND m.last_heartbeat_at + silence.length >= CASE WHEN m.candidacy = 'draining' THEN clock_timestamp()
           ELSE least(clock_timestamp(), l.elected_at, previous.renewed_at) END)
SELECT p.ordered_at AS paused_at, p.reason, coalesce(i.candidacy = 'cordoned', false) AS cordoned,
       cooldown.millis AS cooldown_millis,
       o.id, o.term, o.instance AS successor, o.forced,
       o.ordered_at NOT BETWEEN clock_timestamp() - greatest('10 s', 2 * i.heartbeat) AND clock_timestamp() AS expired,
       standbys.instances AS standby_instances, standbys.priorities AS standby_priorities,
       standbys.locked AS standby_is_locked, failures.*, kinds.*,
       l.instance = :instance AS holds_term, members.*,
       CASE WHEN :lists_members AND l.instance = :instance
            THEN (SELECT max(redis_replicas) FROM instance_metadata WHERE group_name = :group_name)
            END AS redis_replicas,
       (SELECT max(number) FROM work_failures WHERE instance = :instance) AS last_saved_failure,
       holder.candidacy IN ('standing', 'cordoned', 'backoff') AS holder_may_resume,
       (SELECT h.instance = :instance
               AND coalesce(h.lost_reason, 'stepped_down') IN ('stepped_down', 'unhealthy', 'failback', 'no_work')
          FROM leadership_history h
         WHERE h.group_name = :group_name AND h.lost_reason IS DISTINCT FROM 'unverified'
         ORDER BY h.term DESC LIMIT 1) AS awaiting_successor,
       l.successor = :instance AND l.reservation < interval '1 minute'
           AND clock_timestamp() BETWEEN l.released_at AND l.released_at + l.reservation AS reserved_for_self,
       left(CASE WHEN :nominee <> '' THEN (SELECT handover_message FROM instance_metadata WHERE instance = :nominee)
                 WHEN l.expires_at > clock_timestamp() THEN holder.handover_message END, 600) AS handover_message
  FROM cooldown CROSS JOIN standbys CROSS JOIN kinds CROSS JOIN failures CROSS JOIN members
  LEFT JOIN instance_metadata i ON i.instance = :instance
  LEFT JOIN leadership l ON l.group_name = :group_name
  LEFT JOIN instance_metadata holder
    ON holder.instance = l.instance AND l.instance <> :instance AND l.released_at IS NULL
  LEFT JOIN leadership_orders p ON p.id = l.paused_by
  LEFT JOIN leadership_orders o
    ON o.group_name = l.group_name AND o.term = l.term AND l.instance = :instance AND l.released_at IS NULL
   AND o.action IN ('step-down', 'transfer') AND o.refused IS NULL
 ORDER BY o.id;

-- name: reject_command
UPDATE leadership_orders SET refused = :reason WHERE id = :id;
