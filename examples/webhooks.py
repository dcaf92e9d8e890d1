"""Receives webhooks from Incumbent, ignores duplicates, and rejects stale terms. Usage: python3 webhooks.py PORT"""
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# A real service should store this state in a database, in the same transaction as the work itself.
processed = set()
highest_term = 0
lock = threading.Lock()

def receive(delivery, term, body):
    global highest_term
    with lock:
        if term < highest_term:
            return 412  # The request came from a former leader.
        highest_term = term
        if delivery not in processed:
            print(f"received {body} (term {term})", flush=True)
            processed.add(delivery)
        return 200

class WebhookHandler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        # A retry repeats both headers. A replay by an operator has a new number, so it is processed again.
        delivery = (self.headers["Idempotency-Key"], self.headers["Incumbent-Replay"])
        self.respond(receive(delivery, int(self.headers["Incumbent-Term"]), body))

    def do_GET(self):  # The health check endpoint for incumbent.application.health-url.
        self.respond(200)

    def respond(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

ThreadingHTTPServer(("localhost", int(sys.argv[1])), WebhookHandler).serve_forever()
