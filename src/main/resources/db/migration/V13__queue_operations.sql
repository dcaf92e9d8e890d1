-- Pauses, replays and deletions in the queue.

CREATE TABLE delivery_pauses (
    group_name text COLLATE "C" NOT NULL,
    source     text COLLATE "C" NOT NULL,
    reason     text,
    paused_at  timestamptz NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT delivery_pauses_pk PRIMARY KEY (group_name, source)
);

COMMENT ON TABLE delivery_pauses IS 'The sources whose signals must not be claimed. Earlier releases ignore this table.';
COMMENT ON COLUMN delivery_pauses.group_name IS 'The election group.';
COMMENT ON COLUMN delivery_pauses.source IS 'The paused source, or an empty string for all sources.';
COMMENT ON COLUMN delivery_pauses.reason IS 'The reason that the operator gave, if any.';
COMMENT ON COLUMN delivery_pauses.paused_at IS 'When the pause began.';

ALTER TABLE leadership_orders
    ADD COLUMN signal_filter text,
    ADD COLUMN signal_source text,
    ADD COLUMN signal_count bigint,
    ADD COLUMN replay_name text,
    ADD COLUMN replay_range tstzrange,
    ADD COLUMN finished_at timestamptz;

COMMENT ON COLUMN leadership_orders.signal_filter IS 'The signals that a queue-replay or queue-delete command selected.';
COMMENT ON COLUMN leadership_orders.signal_source IS 'The source to which a queue command was limited, if any.';
COMMENT ON COLUMN leadership_orders.signal_count IS 'The number of signals that the command has replayed or deleted.';
COMMENT ON COLUMN leadership_orders.replay_name IS 'Identifies a replay, so that a repeated command can continue it.';
COMMENT ON COLUMN leadership_orders.replay_range IS 'The time range of a replay, which also applies when it is continued.';
COMMENT ON COLUMN leadership_orders.finished_at IS 'When a queue command finished. Null if it is in progress or was interrupted.';

ALTER TABLE deliveries ADD COLUMN replay integer NOT NULL DEFAULT 0;

COMMENT ON COLUMN deliveries.replay IS 'How many times the signal was requeued after it had been completed.';
COMMENT ON TABLE signals IS 'Every accepted webhook. Deleting a signal erases its body and headers. The row is removed when its retention period ends.';

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (13, '0.1.0');
