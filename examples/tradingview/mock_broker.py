"""A broker that keeps its orders in memory. GET /orders lists them. Usage: python3 mock_broker.py PORT

Like many real brokers, it requires a client order ID to be unique only among open orders. An order that is sent again
after it was filled is therefore filled twice.
"""
import json
import re
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit

MAX_QUANTITY = 1000
SECONDS_TO_FILL = 0.05

orders: list[dict[str, Any]] = []
lock = threading.Lock()


def place(order: dict[str, Any]) -> tuple[int, str]:
    client_id = order["clientOrderId"]
    now = time.time()
    if now > order["deadline"]:
        return 408, "the request has expired"
    if not re.fullmatch("[A-Za-z0-9]{1,32}", client_id):
        return 422, "the client order ID must consist of 1 to 32 letters and digits"
    if any(other["clientOrderId"] == client_id and now < other["fillTime"] for other in orders):
        return 409, "an open order has the same client order ID"
    if float(order["quantity"]) > MAX_QUANTITY:
        return 422, "insufficient funds"
    orders.append(order | {"fillTime": now + SECONDS_TO_FILL})
    print(order["side"], order["quantity"], order["ticker"], flush=True)
    return 201, "accepted"


class OrderHandler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with lock:
            status, message = place(order)
        self.respond(status, message)

    def do_GET(self) -> None:
        client_ids = parse_qs(urlsplit(self.path).query).get("clientOrderId")
        with lock:
            matches = [order for order in orders if not client_ids or order["clientOrderId"] in client_ids]
        self.respond(200, json.dumps(matches))

    def respond(self, status: int, text: str) -> None:
        body = text.encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("Usage: python3 mock_broker.py PORT")
    ThreadingHTTPServer.request_queue_size = 128
    ThreadingHTTPServer(("localhost", int(sys.argv[1])), OrderHandler).serve_forever()
