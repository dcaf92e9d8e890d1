"""The socket to the instance."""

import os
import socket
import threading

from ._waiting import Wakeup

_MAX_LINE_BYTES = 4096


class Connection:
    """A non-blocking socket that carries lines. Child processes do not inherit it."""

    def __init__(self, wakeup: Wakeup) -> None:
        self.woken = False  # Whether the instance has sent WAKE since the latest request.
        self.accepts_closing = False
        self.running_term: int | None = None  # A granted term whose stop has not been announced or confirmed.
        self._wakeup = wakeup
        self._input = b""
        with _fork_lock:
            self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
            _open_sockets.add(self._socket)

    def connect(self, path: str) -> None:
        self._socket.setblocking(False)
        self._socket.connect(path)

    def send(self, line: str) -> None:
        self.woken = False
        self._socket.sendall(f"{line}\n".encode("ascii"), getattr(socket, "MSG_NOSIGNAL", 0))

    def receive(self, timeout: float) -> str | None:
        """Returns the next line other than WAKE, or None if there is none yet. It may return before the timeout."""
        if b"\n" not in self._input and self._wakeup.wait(timeout, self._socket):
            data = self._socket.recv(_MAX_LINE_BYTES)
            if not data:
                raise ConnectionError("the instance closed the connection")
            self._input += data
        while b"\n" in self._input:
            line, _, self._input = self._input.partition(b"\n")
            if line.partition(b" ")[0] != b"WAKE":
                return line.decode("ascii")
            self.woken = True
        if len(self._input) >= _MAX_LINE_BYTES:
            raise ConnectionError(f"a message is longer than {_MAX_LINE_BYTES} bytes")
        return None

    def close(self) -> None:
        with _fork_lock:
            _open_sockets.discard(self._socket)
            self._socket.close()


# A child that kept a connection open would hide its parent's death from the instance. The lock keeps a fork from
# happening between the creation of a socket and its registration.
_fork_lock = threading.RLock()
_open_sockets: set[socket.socket] = set()


def _close_sockets_in_child() -> None:
    _fork_lock.release()
    while _open_sockets:
        _open_sockets.pop().close()


os.register_at_fork(
    before=_fork_lock.acquire, after_in_parent=_fork_lock.release, after_in_child=_close_sockets_in_child
)
