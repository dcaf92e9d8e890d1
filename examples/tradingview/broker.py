"""The client for mock_broker.py. To use a real broker, replace the two methods of Broker."""
import json
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from urllib.error import HTTPError
from urllib.request import Request, urlopen

TIMEOUT_SECONDS = 4


@dataclass(frozen=True)
class Order:
    client_id: str
    ticker: str
    side: str
    quantity: Decimal


class OrderRejected(Exception):
    """The order was not placed, and must not be retried. After any other exception, the outcome is unknown."""


@dataclass(frozen=True)
class Broker:
    url: str

    def place(self, order: Order, deadline: datetime) -> None:
        """Places a market order. The broker must discard the request if it arrives after the deadline."""
        body = {
            "clientOrderId": order.client_id,
            "ticker": order.ticker,
            "side": order.side,
            "quantity": str(order.quantity),
            "deadline": deadline.timestamp(),
        }
        request = Request(f"{self.url}/orders", json.dumps(body).encode(), {"Content-Type": "application/json"})
        try:
            urlopen(request, timeout=TIMEOUT_SECONDS).close()
        except HTTPError as error:
            if error.code == 422:
                raise OrderRejected(error.read().decode()) from error
            raise

    def exists(self, order: Order) -> bool:
        """Returns whether the broker has accepted the order. The search must include orders that are no longer open."""
        with urlopen(f"{self.url}/orders?clientOrderId={order.client_id}", timeout=TIMEOUT_SECONDS) as response:
            return bool(json.load(response))
