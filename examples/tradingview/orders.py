"""Places each order once, however often and to whichever replica its alert is delivered.

Every request to the broker has a deadline, which is committed before the request is sent. A lookup that starts after
that deadline is conclusive, so the order is sent again only if such a lookup does not find it. A lock would not be
enough, because a request can outlive both its process and its database connection.
"""
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from uuid import UUID

from broker import Broker, Order, OrderRejected
from psycopg import Connection

# Keep this equal to the source's max-age. An engine that was frozen can still read older deliveries.
MAX_AGE = timedelta(minutes=2)
REQUEST_LIFETIME = timedelta(seconds=3)
# Covers the clock skew between PostgreSQL and the broker, plus the time until the broker's lookup shows a new order.
MARGIN = timedelta(seconds=2)

# Returns no row if the term is stale.
RECORD_DELIVERY = """
    WITH fence AS (
        INSERT INTO trading_terms AS highest (group_name, term) VALUES (%s, %s)
            ON CONFLICT (group_name) DO UPDATE SET term = excluded.term WHERE highest.term <= excluded.term
        RETURNING term)
    INSERT INTO trading_orders (key, term) SELECT %s, term FROM fence
        ON CONFLICT (key) DO UPDATE SET term = excluded.term
    RETURNING status, deadline, now() > deadline + %s"""

# These two statements change no row if a concurrent delivery has started another request.
START_REQUEST = """
    UPDATE trading_orders SET deadline = %s
     WHERE key = %s AND term = %s AND status = 'pending' AND deadline IS NOT DISTINCT FROM %s"""
MARK_REJECTED = "UPDATE trading_orders SET status = 'rejected' WHERE key = %s AND deadline IS NOT DISTINCT FROM %s"

MARK_PLACED = "UPDATE trading_orders SET status = 'placed' WHERE key = %s"

Response = tuple[int, str]
PLACED = 200, "placed"
IN_PROGRESS = 503, "another request for this order may still reach the broker"


@dataclass(frozen=True)
class Delivery:
    key: UUID
    group: str
    term: int
    accepted_at: datetime


def place_once(database: Connection, broker: Broker, delivery: Delivery, order: Order) -> Response:
    """Returns the HTTP status and message for the delivery. The connection must be in autocommit mode."""
    key = delivery.key
    row = database.execute(RECORD_DELIVERY, (delivery.group, delivery.term, key, MARGIN)).fetchone()
    if row is None:
        return 412, f"term {delivery.term} is stale"
    status, last_deadline, conclusive = row
    if status == "placed":
        return PLACED
    if status == "rejected":
        return 410, "rejected earlier"

    if last_deadline is not None:
        if broker.exists(order):
            return mark_placed(database, key)
        if not conclusive:
            return IN_PROGRESS

    now = datetime.now(UTC)
    deadline = min(now + REQUEST_LIFETIME, delivery.accepted_at + MAX_AGE)
    if deadline <= now:
        return mark_rejected(database, key, last_deadline, "the alert is too old")
    if database.execute(START_REQUEST, (deadline, key, delivery.term, last_deadline)).rowcount == 0:
        return IN_PROGRESS
    try:
        broker.place(order, deadline)
    except OrderRejected as rejection:
        return mark_rejected(database, key, deadline, str(rejection))
    return mark_placed(database, key)


def mark_placed(database: Connection, key: UUID) -> Response:
    database.execute(MARK_PLACED, (key,))
    return PLACED


def mark_rejected(database: Connection, key: UUID, deadline: datetime | None, reason: str) -> Response:
    if database.execute(MARK_REJECTED, (key, deadline)).rowcount == 0:
        return IN_PROGRESS
    # HTTP 410 dead-letters the alert. Incumbent would retry another error, which blocks the ticker's later alerts.
    return 410, f"rejected: {reason}"
