"""Ways to wake a thread that are safe in a signal handler."""

import contextlib
import math
import os
import select
import socket
import threading
import weakref

from ._clock import MAX_WAIT


class Wakeup:
    """A pipe that interrupts the private thread's wait. It stays open for as long as anything can write to it."""

    def __init__(self) -> None:
        self._pid = os.getpid()
        self._reader, self._writer = os.pipe()
        for descriptor in (self._reader, self._writer):
            os.set_blocking(descriptor, False)
            finalizer = weakref.finalize(self, _close_in_process, self._pid, descriptor)
            finalizer.atexit = False

    def notify(self) -> None:
        if os.getpid() == self._pid:
            with contextlib.suppress(BlockingIOError):
                os.write(self._writer, b"\0")

    def wait(self, timeout: float, source: socket.socket | None = None) -> bool:
        """Waits for a notification or for input from the socket, and returns whether the socket is readable."""
        poll = select.poll()
        poll.register(self._reader, select.POLLIN)
        if source is not None:
            poll.register(source, select.POLLIN)
        ready = dict(poll.poll(math.ceil(max(0.0, min(timeout, MAX_WAIT)) * 1000)))
        if self._reader in ready:
            os.read(self._reader, 4096)
        return source is not None and source.fileno() in ready


def _close_in_process(pid: int, descriptor: int) -> None:
    # A forked child may have closed the descriptor and reused its number.
    if os.getpid() == pid:
        os.close(descriptor)


class Latch:
    """Like threading.Event without clear(), but set() cannot deadlock in a signal handler."""

    def __init__(self) -> None:
        self.is_set = False
        self._gate = threading.Lock()
        self._gate.acquire()

    def set(self) -> None:
        self.is_set = True
        with contextlib.suppress(RuntimeError):  # The gate is already open.
            self._gate.release()

    def wait(self, timeout: float) -> None:
        """Waits until the latch is set. It may return before the timeout."""
        if not self.is_set and self._gate.acquire(timeout=max(0.0, min(timeout, MAX_WAIT))):
            self.set()  # Pass the gate on to the next waiter.
