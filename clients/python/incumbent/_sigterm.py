"""A signal handler that closes a session, and that forked children do not inherit for SIGTERM.

A child that inherited it would ignore SIGTERM, so multiprocessing.Pool.terminate() would wait forever. Exiting from the
handler would not be enough: Python discards signals that arrive right after a fork, and runs no handler during a native
call. The child therefore gets the default action.
"""

import contextlib
import os
import signal
import threading
from collections.abc import Callable, Iterator
from types import FrameType


class CloseHandler:
    def __init__(self, close: Callable[[], None]) -> None:
        self._close = close
        self.removed_by_fork = False

    def __call__(self, *_: object) -> None:
        self._close()

    def restore(self) -> None:
        """Reinstalls the handler in a child that runs the session itself."""
        if self.removed_by_fork and signal.getsignal(signal.SIGTERM) == signal.SIG_DFL:
            with contextlib.suppress(ValueError):  # Only the main thread can install a handler.
                signal.signal(signal.SIGTERM, self)


@contextlib.contextmanager
def observe_sigterm(on_signal: Callable[[], None]) -> Iterator[None]:
    """Calls the function before the application's own handler, if it has one.

    A server such as uvicorn closes its port and drains its requests before it ends the lifespan. Unless the instance
    knows that this is a shutdown, the failing health checks make it give up on the work.
    """
    previous = signal.getsignal(signal.SIGTERM)
    is_main_thread = threading.current_thread() is threading.main_thread()
    if not callable(previous) or isinstance(previous, CloseHandler) or not is_main_thread:
        yield
        return

    def handler(number: int, frame: FrameType | None) -> None:
        on_signal()
        previous(number, frame)

    signal.signal(signal.SIGTERM, handler)
    try:
        yield
    finally:
        if signal.getsignal(signal.SIGTERM) is handler:
            signal.signal(signal.SIGTERM, previous)


class _Fork(threading.local):
    """The fork that the current thread is performing."""

    def __init__(self) -> None:
        self.handler: CloseHandler | None = None
        self.was_blocked = False


_fork = _Fork()


def _before_fork() -> None:
    handler = signal.getsignal(signal.SIGTERM)
    if isinstance(handler, CloseHandler):
        _fork.handler = handler
        # Keep an early SIGTERM pending until the child has the default action.
        _fork.was_blocked = signal.SIGTERM in signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])


def _after_fork() -> None:
    handler, _fork.handler = _fork.handler, None
    if handler and not _fork.was_blocked:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])


def _after_fork_in_child() -> None:
    if _fork.handler:
        _fork.handler.removed_by_fork = True
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
    _after_fork()


os.register_at_fork(before=_before_fork, after_in_parent=_after_fork, after_in_child=_after_fork_in_child)
