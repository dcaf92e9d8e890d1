-- name: alter_tables
-- Alters the tables to match the current migrations.
--
-- The leadership table is locked first, so that fenced transactions in progress can still access the other tables and
-- finish.
--
-- Signals from the last day that have no idempotency key get a key_use of 1. The current release numbers repeated
-- bodies in that column, and a duplicate must still match the original. No other signals are rewritten.
--
-- Deliveries in progress get an extra day in wait_ms, because the old leader may still report a failure and schedule a
-- retry.
LOCK TABLE leadership, instance_metadata, leadership_history, signals, deliveries IN ACCESS EXCLUSIVE MODE;

ALTER TABLE leadership
    ADD COLUMN ttl interval, ADD COLUMN stamp text, ADD COLUMN successor text,
    ADD COLUMN reservation interval,
    ADD CONSTRAINT leadership_term_is_not_too_large CHECK (term < 1000000000000000000);
ALTER TABLE instance_metadata
    ADD COLUMN nonce text, ADD COLUMN name text, ADD COLUMN ttl interval, ADD COLUMN margin interval,
    ADD COLUMN heartbeat interval, ADD COLUMN candidacy text NOT NULL DEFAULT 'standing',
    ADD COLUMN address text, ADD COLUMN stands_by_for bigint;
ALTER TABLE leadership_history
    DROP CONSTRAINT leadership_history_gained_reason_is_known,
    DROP CONSTRAINT leadership_history_lost_reason_is_known,
    ADD CONSTRAINT leadership_history_term_is_not_too_large CHECK (term < 1000000000000000000);

ALTER TABLE signals
    DROP CONSTRAINT signals_key_once,
    ADD COLUMN key_use integer NOT NULL DEFAULT 0, ADD COLUMN traceparent text, ADD COLUMN tracestate text;
UPDATE signals SET key_use = 1
 WHERE received_at > clock_timestamp() - interval '1 day' AND key = 'sha256:' || encode(body_digest, 'hex');
ALTER TABLE signals ADD CONSTRAINT signals_key_once UNIQUE (group_name, source, key, key_use);

DROP INDEX deliveries_due;
ALTER TABLE deliveries
    DROP CONSTRAINT deliveries_status_is_known, DROP CONSTRAINT deliveries_finished_at_the_end,
    ADD COLUMN wait_ms bigint NOT NULL DEFAULT 0, ADD COLUMN retried_at timestamptz,
    ADD COLUMN retried_by text,
    ADD CONSTRAINT deliveries_wait_is_not_negative CHECK (wait_ms >= 0),
    ADD CONSTRAINT deliveries_finished_at_the_end
        CHECK (status NOT IN ('COMPLETED', 'DEAD') OR finished_at IS NOT NULL),
    ADD CONSTRAINT deliveries_unfinished_before
        CHECK (status NOT IN ('QUEUED', 'FAILED', 'PROCESSING') OR finished_at IS NULL);
UPDATE deliveries d
SET wait_ms = ceil(1000 * extract(epoch FROM least(due_at, t.at + interval '100 years') - t.at))
                                  + CASE status WHEN 'PROCESSING' THEN 86400000 ELSE 0 END
  FROM (SELECT clock_timestamp() AS at) t
 WHERE d.status IN ('QUEUED', 'FAILED', 'PROCESSING') AND d.due_at > t.at;

-- name: revoke_leadership
-- Revokes the terms of the old instances and prevents them from claiming new ones. Their renewals no longer find their
-- bid, and released_bid causes all their claims to be denied.
--
-- Each term is assigned to a placeholder holder. Upgraded instances end that term after its TTL, which covers the time
-- for which the old leader may still rely on its last renewal.
UPDATE leadership_history h
   SET lost_at = greatest(h.gained_at, least(l.expires_at, clock_timestamp())),
       lost_reason = CASE WHEN l.expires_at > clock_timestamp() THEN 'stepped_down' ELSE 'expired' END
  FROM leadership l WHERE l.group_name = h.group_name AND h.lost_at IS NULL;
UPDATE leadership l
   SET bid = 'schema-upgrade/0', instance = 'schema-upgrade', hostname = 'schema-upgrade',
       stamp = 'schema-upgrade',
       ttl = greatest(interval '1 millisecond',
                      least(coalesce(released_at, expires_at), t.at + interval '1 hour') - t.at),
       released_at = NULL, expires_at = t.at + interval '100 years'
  FROM (SELECT clock_timestamp() AS at) t;
UPDATE instance_metadata SET released_bid = 9223372036854775807, candidacy = 'draining';

-- name: rewrite_history
-- Records the current migrations as applied, with the checksums that Flyway computes for them.
DELETE FROM incumbent_schema_history WHERE version = '3';
UPDATE incumbent_schema_history SET checksum = -1625576792 WHERE version = '1';
UPDATE incumbent_schema_history SET checksum = 190580117, description = 'signals',
       script = replace(script, 'connections', 'signals') WHERE version = '2';
