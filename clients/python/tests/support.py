"""A socket on which a test plays the instance, and other shared fixtures."""

import logging.handlers
import os
import queue
import socket
import subprocess
import sys
import tempfile
import textwrap
import threading
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).parent.parent
TIMEOUT = 30


class Peer:
    """The instance's end of a connection."""

    def __init__(self, connection):
        connection.settimeout(TIMEOUT)
        self._connection = connection
        self._lines = connection.makefile()

    def read(self):
        """Returns the next request, or an empty string if the client has closed the connection."""
        try:
            return self._lines.readline().strip()
        except ConnectionResetError:
            return ""

    def send(self, response):
        self._connection.sendall(f"{response}\n".encode())

    def reply(self, response):
        """Responds, and returns the next request."""
        self.send(f"{response}\nWAKE")
        return self.read()

    def reply_until_ended(self, response):
        """Repeats the response while the work runs, and returns the first request after that."""
        while (request := self.reply(response)).startswith(("WORKING", "STOPPING", "FAILING")):
            pass
        return request

    def close(self):
        self._lines.close()
        self._connection.close()


class ClientTest(unittest.TestCase):
    def setUp(self):
        environment = {name: value for name, value in os.environ.items() if not name.startswith("INCUMBENT_")}
        self.enter(mock.patch.dict(os.environ, environment, clear=True))
        self.path = self.enter(tempfile.TemporaryDirectory()) + "/s"
        self._server = self.enter(socket.socket(socket.AF_UNIX))
        self._server.settimeout(TIMEOUT)
        self._server.bind(self.path)
        self._server.listen()
        self.warnings = queue.Queue()
        handler = logging.handlers.QueueHandler(self.warnings)
        self.enter(mock.patch.object(logging.getLogger("incumbent"), "handlers", [handler]))

    def enter(self, manager):
        self.addCleanup(manager.__exit__, None, None, None)
        return manager.__enter__()

    def accept(self):
        peer = Peer(self._server.accept()[0])
        self.addCleanup(peer.close)
        self.assertEqual(peer.read(), "ATTACH 1")
        return peer

    def attach(self, features="failures key=value"):
        peer = self.accept()
        peer.send(f"ATTACHED 1 600000 orders {features}")
        self.assertEqual(peer.read(), "IDLE strict")
        return peer

    def grant(self):
        """Grants term 7, and leaves the first renewal unanswered."""
        peer = self.attach()
        self.assertEqual(peer.reply("RUN 7 600000 key=value"), "WORKING 7")
        return peer

    def start(self, session, work):
        thread = threading.Thread(target=session.run, args=[work], daemon=True)
        thread.start()
        self.addCleanup(thread.join, TIMEOUT)
        self.addCleanup(session.close)

    def launch(self, *parts):
        """Runs a script that is configured with the socket. Its output includes the client's warnings."""
        script = f"import signal; signal.alarm({TIMEOUT})\n" + "".join(map(textwrap.dedent, parts))
        self.process = subprocess.Popen(
            [sys.executable, "-Bu", "-Wignore::DeprecationWarning", "-c", script],
            cwd=ROOT,
            env={**os.environ, "INCUMBENT_APPLICATION_SOCKET": self.path},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self.enter(self.process)
        self.addCleanup(self.process.kill)

    def proceed(self):
        """Lets one input() of the script return."""
        print(file=self.process.stdin, flush=True)

    def assert_prints(self, text):
        self.assertIn(text, self.process.stdout.readline())

    def assert_exits(self, output="", code=0):
        self.process.wait(TIMEOUT)
        self.assertEqual((self.process.stdout.read(), self.process.returncode), (output, code))

    def assert_warns(self, text):
        self.assertIn(text, self.warnings.get(timeout=TIMEOUT).getMessage())
