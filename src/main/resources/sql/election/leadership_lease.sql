-- The statements of LeaseTable. A term that lasts longer than the maximum TTL of one hour does not count as held here.
-- It is left to the claim, which either caps the term or reports that it never expires. For the conditions under which
-- a reservation counts, see the claim in leadership.sql.

-- name: prepare_row
-- The first statement of every write. It makes the commit asynchronous and creates the group's row if necessary. If two
-- instances create the row at the same time, one waits for the other, and its next statement sees the row. Like any
-- INSERT, this statement fails on a standby server.
--
-- ON CONFLICT alone would wait for a lost leader's unfinished renewal. The standby would take the timeout for an outage,
-- and give that leader time to resume.
INSERT INTO leadership_lease (group_name)
SELECT :group_name
 WHERE CASE WHEN set_config('synchronous_commit', 'off', true) IS NOT NULL
            THEN NOT EXISTS (SELECT FROM leadership_lease WHERE group_name = :group_name) END
    ON CONFLICT DO NOTHING;

-- name: cap_expiry
-- Shortens a lease that would outlast its own TTL, which is safe because its holder acts for less than one TTL after
-- each renewal. A lease without a valid TTL was written by another program, so the caller's TTL is used.
UPDATE leadership_lease l
   SET expires_at = clock_timestamp()
       + CASE WHEN l.ttl > interval '0' AND l.ttl <= interval '1 hour' THEN l.ttl ELSE :ttl_ms * interval '1 ms' END
 WHERE l.group_name = :group_name AND l.expires_at > clock_timestamp()
       + CASE WHEN l.ttl > interval '0' AND l.ttl <= interval '1 hour' THEN l.ttl ELSE :ttl_ms * interval '1 ms' END;

-- name: acquire
-- Acquires the lease for a bid, whose term is 0, or renews it. A bid must also wait for a reservation to end, and for a
-- term that another bid holds. That term may belong to a leader whose lease is in Redis, while the group is switching
-- between lease stores.
--
-- The row is locked only if the request can be granted, so the rejected bids of a standby write nothing.
SELECT FROM leadership_lease l
 WHERE l.group_name = :group_name AND l.released_bid NOT IN (:bid, :all_bids)
   AND (l.bid = :bid OR l.bid IS NULL OR l.expires_at <= clock_timestamp())
   AND CASE WHEN :term > 0 THEN :term >= l.term
            ELSE (l.bid IS NOT NULL AND l.expires_at > clock_timestamp() OR NOT coalesce(
                      l.successor <> :instance AND l.reservation < interval '1 minute'
                      AND clock_timestamp() BETWEEN l.released_at AND l.released_at + l.reservation, false))
                 AND NOT EXISTS (SELECT FROM leadership t
                                  WHERE t.group_name = :group_name AND t.bid <> :bid
                                    AND t.released_at IS NULL AND t.expires_at > clock_timestamp()
                                    AND t.expires_at <= clock_timestamp() + interval '1 hour') END
   FOR NO KEY UPDATE OF l;
-- The grant is a separate statement, so that it sees the row and the clock as they are after any wait for the lock. It
-- repeats the condition, and is therefore also correct if the lock was not taken.
WITH granted AS (
    UPDATE leadership_lease l
       SET bid = :bid, ttl = :ttl_ms * interval '1 ms', expires_at = clock_timestamp() + :ttl_ms * interval '1 ms',
           term = greatest(l.term, :term), term_bid = CASE WHEN :term > 0 THEN :bid ELSE l.term_bid END,
           term_hostname = CASE WHEN :term > 0 THEN :hostname ELSE l.term_hostname END,
           term_elected_at = CASE WHEN :term > 0 THEN :elected_at ELSE l.term_elected_at END
     WHERE l.group_name = :group_name AND l.released_bid NOT IN (:bid, :all_bids)
       AND (l.bid = :bid OR l.bid IS NULL OR l.expires_at <= clock_timestamp())
       AND CASE WHEN :term > 0 THEN :term >= l.term
                ELSE (l.bid IS NOT NULL AND l.expires_at > clock_timestamp() OR NOT coalesce(
                          l.successor <> :instance AND l.reservation < interval '1 minute'
                          AND clock_timestamp() BETWEEN l.released_at AND l.released_at + l.reservation, false))
                     AND NOT EXISTS (SELECT FROM leadership t
                                      WHERE t.group_name = :group_name AND t.bid <> :bid
                                        AND t.released_at IS NULL AND t.expires_at > clock_timestamp()
                                        AND t.expires_at <= clock_timestamp() + interval '1 hour') END
    RETURNING l.term)
SELECT (SELECT term FROM granted) AS granted_term,
       CASE WHEN l.expires_at > clock_timestamp() THEN left(l.bid, 300) END AS bid, l.expires_at::text AS expiry,
       coalesce(l.ttl > interval '0' AND l.ttl <= interval '1 hour', false) AS has_valid_ttl,
       l.term, l.term > 0 AND l.term_bid = l.bid AS has_record, left(l.term_hostname, 300) AS hostname,
       l.term_elected_at AS elected_at, left(l.released_bid, 300) AS released_bid,
       left(t.bid, 300) AS leader_bid, t.expires_at::text AS leader_expiry, t.term AS leader_term,
       left(t.hostname, 300) AS leader_hostname, t.elected_at AS leader_elected_at, r.successor, r.reserved_millis,
       -- Each of these timestamps may be infinite. The time until it is limited to between 1 ms and 1 hour.
       greatest(1, ceil(1000 * extract(epoch FROM least(greatest(l.expires_at, clock_timestamp()),
           clock_timestamp() + interval '1 hour') - clock_timestamp())))::bigint AS left_millis,
       greatest(1, ceil(1000 * extract(epoch FROM least(greatest(t.expires_at, clock_timestamp()),
           clock_timestamp() + interval '1 hour') - clock_timestamp())))::bigint AS leader_left_millis
  FROM leadership_lease l
  LEFT JOIN leadership t ON t.group_name = l.group_name AND t.released_at IS NULL AND t.expires_at > clock_timestamp()
   AND t.expires_at <= clock_timestamp() + interval '1 hour'
  LEFT JOIN LATERAL (
       SELECT left(l.successor, 300) AS successor,
              greatest(1, ceil(1000 * extract(epoch FROM l.released_at + l.reservation - clock_timestamp())))::bigint
                  AS reserved_millis
        WHERE l.successor IS NOT NULL AND l.reservation < interval '1 minute'
          AND clock_timestamp() BETWEEN l.released_at AND l.released_at + l.reservation) r ON true
 WHERE l.group_name = :group_name;

-- name: read
SELECT NULL::bigint AS granted_term,
       CASE WHEN l.expires_at > clock_timestamp() THEN left(l.bid, 300) END AS bid, l.expires_at::text AS expiry,
       coalesce(l.ttl > interval '0' AND l.ttl <= interval '1 hour', false) AS has_valid_ttl,
       l.term, l.term > 0 AND l.term_bid = l.bid AS has_record, left(l.term_hostname, 300) AS hostname,
       l.term_elected_at AS elected_at, left(l.released_bid, 300) AS released_bid,
       left(t.bid, 300) AS leader_bid, t.expires_at::text AS leader_expiry, t.term AS leader_term,
       left(t.hostname, 300) AS leader_hostname, t.elected_at AS leader_elected_at, r.successor, r.reserved_millis,
       -- Each of these timestamps may be infinite. The time until it is limited to between 1 ms and 1 hour.
       greatest(1, ceil(1000 * extract(epoch FROM least(greatest(l.expires_at, clock_timestamp()),
           clock_timestamp() + interval '1 hour') - clock_timestamp())))::bigint AS left_millis,
       greatest(1, ceil(1000 * extract(epoch FROM least(greatest(t.expires_at, clock_timestamp()),
           clock_timestamp() + interval '1 hour') - clock_timestamp())))::bigint AS leader_left_millis
  FROM leadership_lease l
  LEFT JOIN leadership t ON t.group_name = l.group_name AND t.released_at IS NULL AND t.expires_at > clock_timestamp()
   AND t.expires_at <= clock_timestamp() + interval '1 hour'
  LEFT JOIN LATERAL (
       SELECT left(l.successor, 300) AS successor,
              greatest(1, ceil(1000 * extract(epoch FROM l.released_at + l.reservation - clock_timestamp())))::bigint
                  AS reserved_millis
        WHERE l.successor IS NOT NULL AND l.reservation < interval '1 minute'
          AND clock_timestamp() BETWEEN l.released_at AND l.released_at + l.reservation) r ON true, (SELECT) route
 WHERE l.group_name = :group_name
   FOR KEY SHARE OF route;

-- name: release
-- Marks the bid as released, which also locks the row.
UPDATE leadership_lease SET released_bid = :bid WHERE group_name = :group_name;
-- If the bid holds the lease, frees the lease, reserves it for the successor, if any, and stores a notification. The
-- highest bid number stands for all bids of an instance.
UPDATE leadership_lease l
   SET bid = NULL, expires_at = '-infinity', released_at = clock_timestamp(), successor = nullif(:successor, ''),
       reservation = :reservation_ms * interval '1 ms',
       notifications = (l.notifications || :message::text)[greatest(1, cardinality(l.notifications) + 2 - :kept):],
       notification_count = l.notification_count + 1
 WHERE l.group_name = :group_name AND l.bid IS NOT NULL AND l.expires_at > clock_timestamp()
   AND l.released_bid IN (l.bid, split_part(l.bid, '/', 1) || '/9223372036854775807')
RETURNING true;

-- name: publish
-- The row lock numbers the notifications in commit order.
UPDATE leadership_lease l
   SET notifications = (l.notifications || :message::text)[greatest(1, cardinality(l.notifications) + 2 - :kept):],
       notification_count = l.notification_count + 1
 WHERE l.group_name = :group_name
RETURNING true;

-- name: notify
-- Always runs in a transaction of its own. The notification queue and its lock are shared by the whole server, so
-- another application can make this statement fail or wait. The timeouts keep it from occupying the connection.
-- Both are needed, because the statement timeout does not cover the commit, which is where the lock is taken.
SELECT set_config('statement_timeout', '100ms', true), set_config('lock_timeout', '20ms', true),
       set_config('synchronous_commit', 'off', true)
   FOR KEY SHARE;
SELECT pg_notify(:channel, :message) FOR KEY SHARE;

-- name: read_notifications
-- Fails on a standby server, like the statements in fence.sql.
SELECT coalesce(l.notification_count, 0), coalesce(array_remove(l.notifications, NULL), '{}')
  FROM (SELECT) route LEFT JOIN leadership_lease l ON l.group_name = :group_name
 WHERE (SELECT CASE WHEN pg_is_in_recovery() THEN pg_current_xact_id() IS NULL ELSE true END)
   FOR KEY SHARE OF route;
