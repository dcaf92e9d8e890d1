-- The tables that all replicas of engine.py share.

-- The highest term that any replica has seen.
CREATE TABLE trading_terms (
    group_name text PRIMARY KEY,
    term       bigint NOT NULL
);

CREATE TABLE trading_orders (
    key      uuid PRIMARY KEY,                 -- The delivery's Idempotency-Key, which is the signal ID.
    term     bigint NOT NULL,
    status   text NOT NULL DEFAULT 'pending',  -- pending, placed or rejected
    deadline timestamptz                       -- When the last request to the broker expires. Null before the first.
);
