-- A bulk retry or deletion first records the signals that it selects, and then changes exactly those.

CREATE TABLE signal_operations (
    id               uuid        NOT NULL,
    group_name       text COLLATE "C" NOT NULL,
    action           text        NOT NULL,
    signal_filter    text        NOT NULL,
    name_digest      text,
    idempotency_keys text[],
    started_at       timestamptz NOT NULL,
    expires_at       timestamptz NOT NULL,
    phase            text        NOT NULL DEFAULT 'SELECTING',
    scan_before      uuid,
    next_arrival     bigint      NOT NULL DEFAULT 0,
    pending          jsonb       NOT NULL DEFAULT '{}',
    changed          bigint      NOT NULL DEFAULT 0,
    unchanged        jsonb       NOT NULL DEFAULT '{}',
    command          bigint,
    CONSTRAINT signal_operations_pk PRIMARY KEY (id)
);

COMMENT ON TABLE signal_operations IS 'The progress of recent bulk retries and deletions, including their dry runs.';
COMMENT ON COLUMN signal_operations.id IS 'A random ID, which clients send as their cursor.';
COMMENT ON COLUMN signal_operations.group_name IS 'The election group.';
COMMENT ON COLUMN signal_operations.action IS 'queue-retry, queue-replay or queue-delete.';
COMMENT ON COLUMN signal_operations.signal_filter IS 'The filter that selects the signals.';
COMMENT ON COLUMN signal_operations.name_digest IS 'Identifies the operation, so that a repeated command can continue it. Null until a dry run is confirmed.';
COMMENT ON COLUMN signal_operations.idempotency_keys IS 'The digests of the keys of the requests that began or continued the operation.';
COMMENT ON COLUMN signal_operations.started_at IS 'When the operation began. It selects no signal whose status changed later.';
COMMENT ON COLUMN signal_operations.expires_at IS 'Until when the operation can be confirmed or continued.';
COMMENT ON COLUMN signal_operations.phase IS 'SELECTING, SELECTED, CHANGING or FINISHED.';
COMMENT ON COLUMN signal_operations.scan_before IS 'The signal ID below which the selection continues. Null before its first step and after its last.';
COMMENT ON COLUMN signal_operations.next_arrival IS 'The lowest number of arrival that the next batch can have.';
COMMENT ON COLUMN signal_operations.pending IS 'The number of selected signals that have not been handled yet, by status.';
COMMENT ON COLUMN signal_operations.changed IS 'The number of signals that have been retried or deleted.';
COMMENT ON COLUMN signal_operations.unchanged IS 'The number of matching signals that were left unchanged, by the status that prevented the change.';
COMMENT ON COLUMN signal_operations.command IS 'The row in leadership_orders that audits the operation. Null until it changes signals.';

CREATE TABLE selected_signals (
    operation uuid    NOT NULL,
    arrival   bigint  NOT NULL,
    signal    uuid    NOT NULL,
    attempt   integer NOT NULL,
    status    text    NOT NULL,
    CONSTRAINT selected_signals_pk PRIMARY KEY (operation, arrival, signal)
);

COMMENT ON TABLE selected_signals IS 'The signals that an operation has selected and has not handled yet.';
COMMENT ON COLUMN selected_signals.operation IS 'The row in signal_operations.';
COMMENT ON COLUMN selected_signals.arrival IS 'As in deliveries. The signals are handled in this order.';
COMMENT ON COLUMN selected_signals.signal IS 'The ID of the signal.';
COMMENT ON COLUMN selected_signals.attempt IS 'Its attempt number when it was selected. If that has changed, the signal is left alone.';
COMMENT ON COLUMN selected_signals.status IS 'Its status when it was selected. If that has changed, the signal is left alone.';

-- PostgreSQL 15 cannot test whether a cast would succeed, so the function catches the error. It uses json rather than
-- jsonb, whose parser needs many times the size of the body in memory.
CREATE FUNCTION incumbent_body_values(body bytea, path text[]) RETURNS jsonb[] LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    wildcard CONSTANT integer := array_position(path, '*');
    selected json;
BEGIN
    IF wildcard IS NULL THEN
        selected := convert_from(body, 'UTF8')::json #> path;
        RETURN CASE WHEN json_typeof(selected) NOT IN ('object', 'array') THEN ARRAY[selected::jsonb] END;
    END IF;
    RETURN ARRAY(SELECT unnest(incumbent_body_values(convert_to(element::text, 'UTF8'), path[wildcard + 1:]))
                   FROM json_array_elements(convert_from(body, 'UTF8')::json #> path[:wildcard - 1]) AS element);
EXCEPTION WHEN data_exception OR program_limit_exceeded OR feature_not_supported THEN
    RETURN NULL;
END $$;

COMMENT ON FUNCTION incumbent_body_values IS 'Returns the scalar values at a path in a JSON body, where * stands for every element of an array. Returns null if PostgreSQL cannot read the body as JSON.';

-- The function reads no table. The grant is explicit, because default privileges may revoke it.
GRANT EXECUTE ON FUNCTION incumbent_body_values TO PUBLIC;

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (33, '0.1.0');
