-- A request that was taken for a resend keeps its content, because it can turn out to be an event of its own. Version
-- 0.1.0 leaves these columns null.
ALTER TABLE signal_requests
    ADD COLUMN open_until    timestamptz,
    ADD COLUMN duplicate_of  uuid,
    ADD COLUMN reserved_id   uuid,
    ADD COLUMN signal_digest bytea,
    ADD COLUMN body          bytea,
    ADD COLUMN content_type  text,
    ADD COLUMN traceparent   text,
    ADD COLUMN tracestate    text,
    ADD COLUMN headers       text,
    ADD COLUMN json          boolean,
    ADD COLUMN ordering_key  text COLLATE "C";

-- This index is on an expression too, so that a query cannot use signal_requests_body instead.
CREATE INDEX signal_requests_duplicates ON signal_requests (substr(body_digest, 1, 8), arrived_at)
    WHERE duplicate_of IS NOT NULL;

COMMENT ON TABLE signal_requests IS 'The recent requests without an idempotency key, from senders that may resend them.';
COMMENT ON COLUMN signal_requests.body_digest IS 'The SHA-256 digest of the canonical body, combined with the query string if there is one.';
COMMENT ON COLUMN signal_requests.open_until IS 'When the request stopped accounting for a resend, usually because one arrived. Null if it does so for the whole retry period.';
COMMENT ON COLUMN signal_requests.duplicate_of IS 'The signal that this request was taken to repeat. If it is null, so are the following columns.';
COMMENT ON COLUMN signal_requests.reserved_id IS 'The ID that the request gets if it becomes a signal of its own.';
COMMENT ON COLUMN signal_requests.signal_digest IS 'As signals.body_digest.';
COMMENT ON COLUMN signal_requests.body IS 'As in signals.';
COMMENT ON COLUMN signal_requests.content_type IS 'As in signals.';
COMMENT ON COLUMN signal_requests.traceparent IS 'As in signals.';
COMMENT ON COLUMN signal_requests.tracestate IS 'As in signals.';
COMMENT ON COLUMN signal_requests.headers IS 'As in signals.';
COMMENT ON COLUMN signal_requests.json IS 'As in signals.';
COMMENT ON COLUMN signal_requests.ordering_key IS 'As in deliveries.';
COMMENT ON COLUMN signals.headers IS 'The stored request headers, one per line, and the query string as Incumbent-Query. Null if the source is not configured and there is no query string.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (26, '0.1.0');
