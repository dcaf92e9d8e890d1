"""Keeps forked children from inheriting a SIGTERM handler that does nothing but close a session.

Such a handler makes a child ignore SIGTERM, so multiprocessing.Pool.terminate() would wait forever. Exiting from
close() would not be enough: Python discards signals that arrive right after a fork, and runs no handler during a native
call. The child therefore gets the default action. A handler that does anything else is left alone, because the child
may rely on it.
"""

from __future__ import annotations

import contextlib
import inspect
import os
import signal
import threading
import weakref
from types import FunctionType

_sessions: weakref.WeakValueDictionary[int, object] = weakref.WeakValueDictionary()
_removed_handler: FunctionType | None = None


class _Fork(threading.local):
    """The fork that the current thread is performing."""

    def __init__(self) -> None:
        self.handler: FunctionType | None = None
        self.was_blocked = False


_fork = _Fork()


def register(session: object) -> None:
    _sessions[id(session)] = session


def restore_handler(session: object) -> None:
    """Reinstalls the inherited handler in a child that runs the session itself."""
    if _removed_handler and _closed_by(_removed_handler) is session:
        if signal.getsignal(signal.SIGTERM) == signal.SIG_DFL:
            with contextlib.suppress(ValueError):  # Only the main thread can install a handler.
                signal.signal(signal.SIGTERM, _removed_handler)


def _closed_by(handler: FunctionType) -> object:
    """Returns the target of a handler such as "lambda *_: app.session.close()", or None if it uses any other name."""
    names = handler.__code__.co_freevars + handler.__code__.co_names
    if len(names) < 2 or names[-1] != "close":
        return None
    try:
        target = handler.__closure__[0].cell_contents if handler.__closure__ else handler.__globals__[names[0]]
        for name in names[1:-1]:
            target = inspect.getattr_static(target, name)
    except (AttributeError, KeyError, ValueError):
        return None
    return target


def _before_fork() -> None:
    handler = signal.getsignal(signal.SIGTERM)
    if isinstance(handler, FunctionType) and id(_closed_by(handler)) in _sessions:
        _fork.handler = handler
        # Keep an early SIGTERM pending until the child has the default action.
        _fork.was_blocked = signal.SIGTERM in signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])


def _after_fork() -> None:
    handler, _fork.handler = _fork.handler, None
    if handler and not _fork.was_blocked:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])


def _after_fork_in_child() -> None:
    global _removed_handler
    if _fork.handler:
        _removed_handler = _fork.handler
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
    _after_fork()


os.register_at_fork(before=_before_fork, after_in_parent=_after_fork, after_in_child=_after_fork_in_child)
