"""Receives TradingView alerts from Incumbent, and turns each one into an order. See docs/webhooks/tradingview.md.

Usage: DATABASE_URL=postgresql://... python3 engine.py PORT BROKER_URL
"""
import json
import os
import sys
import time
from datetime import datetime
from decimal import Decimal, InvalidOperation
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from uuid import UUID

import psycopg
from broker import Broker, Order
from orders import Delivery, Response, place_once

# How long a failed delivery makes the engine unhealthy. Keep this longer than the time between two attempts. The state
# has to expire, because a standby's engine receives no delivery that could clear it.
UNHEALTHY_SECONDS = 10


def parse_order(key: UUID, body: bytes) -> Order | None:
    try:
        alert = json.loads(body)
        ticker, side, quantity = alert["ticker"], alert["action"], Decimal(str(alert["contracts"]))
    except (ValueError, KeyError, TypeError, InvalidOperation, RecursionError):
        return None
    if isinstance(ticker, str) and ticker and side in ("buy", "sell") and quantity.is_finite() and quantity > 0:
        # Without its hyphens, the key is a client order ID of 32 letters and digits.
        return Order(key.hex, ticker, side, quantity)
    return None


class DeliveryHandler(BaseHTTPRequestHandler):
    unhealthy_until: float = 0

    def do_POST(self) -> None:
        status, message = self.process(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        if status == 503:
            DeliveryHandler.unhealthy_until = time.monotonic() + UNHEALTHY_SECONDS
        elif status == 200:
            DeliveryHandler.unhealthy_until = 0
        print(self.headers["Idempotency-Key"], message, flush=True)
        self.respond(status, message)

    def do_GET(self) -> None:  # The health check endpoint for incumbent.application.health-url.
        if time.monotonic() < DeliveryHandler.unhealthy_until:
            self.respond(503, "a recent delivery failed")
        else:
            self.respond(200, "healthy")

    def process(self, body: bytes) -> Response:
        try:
            delivery = Delivery(
                # Incumbent-Replay is deliberately ignored, so that a replayed alert never places a second order.
                key=UUID(self.headers.get("Idempotency-Key", "")),
                group=self.headers.get("Incumbent-Group", ""),
                term=int(self.headers.get("Incumbent-Term", "")),
                accepted_at=datetime.fromisoformat(self.headers.get("Incumbent-Accepted-At", "")),
            )
        except ValueError:
            return 400, "the headers Idempotency-Key, Incumbent-Term and Incumbent-Accepted-At are required"
        order = parse_order(delivery.key, body)
        if order is None:
            return 410, "rejected: an alert needs a ticker, the action buy or sell, and a positive number of contracts"
        try:
            with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, connect_timeout=5) as database:
                return place_once(database, Broker(sys.argv[2]), delivery, order)
        except Exception as error:  # Whichever step failed, a repeated delivery is safe.
            return 503, f"failed: {error!r}"

    def respond(self, status: int, message: str) -> None:
        body = message.encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    if len(sys.argv) != 3 or "DATABASE_URL" not in os.environ:
        sys.exit("Usage: DATABASE_URL=postgresql://... python3 engine.py PORT BROKER_URL")
    ThreadingHTTPServer.request_queue_size = 128  # The default is too small for Incumbent's concurrent deliveries.
    ThreadingHTTPServer(("localhost", int(sys.argv[1])), DeliveryHandler).serve_forever()
