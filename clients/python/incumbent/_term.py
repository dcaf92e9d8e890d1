"""The permission that the work receives."""

import asyncio
import contextlib
import contextvars
import math
import os
from collections.abc import Callable

from ._clock import read_clock
from ._tasks import finish
from ._waiting import Latch

# The term of the asyncio work that the current task belongs to.
supervised_term: contextvars.ContextVar[Term | None] = contextvars.ContextVar("incumbent_term", default=None)

_MAX_REMAINING = 86400.0  # Applications use the remaining time as a timeout, where infinity would overflow.


class Term:
    """Permission to work. Once it has become inactive, it never becomes active again."""

    def __init__(self, number: int, group: str, stop_at: float, deadline: float = math.inf) -> None:
        """For internal use. Applications get their terms from a Session."""
        self._number = number
        self._group = group
        self._stop_at = stop_at
        self._deadline = deadline
        self._stop_margin = deadline - stop_at
        self._busy_until = -math.inf  # When the work ended: -inf if it has not started, and inf while it runs.
        self._pid = os.getpid()
        self._stopped = Latch()
        self._confirmed = False
        self._failed = False
        self._interrupt_requested = False  # Whether the instance finds that the work takes too long to stop.
        self._thread_calls: set[object] = set()
        self._stopping_tasks: set[asyncio.Task[object]] = set()  # The tasks that active() has told about the stop.

    @property
    def number(self) -> int:
        """The fencing token. It increases whenever another session becomes the active one."""
        return self._number

    @property
    def group(self) -> str:
        """The election group, which a fenced transaction needs."""
        return self._group

    def active(self) -> bool:
        """Returns whether the work may continue. It reads the clock and does no I/O, so call it before every step."""
        if read_clock() >= self._stop_at or os.getpid() != self._pid:
            self._stopped.set()
        if not self._stopped.is_set:
            return True
        if supervised_term.get() is self:
            with contextlib.suppress(RuntimeError):  # This thread has no event loop.
                if task := asyncio.current_task():
                    self._stopping_tasks.add(task)
        return False

    def remaining(self) -> float:
        """Returns the seconds until the deadline, after which another replica may be active.

        Each response from the instance moves the deadline, even during a handover. The result is 0 once the deadline
        has passed or the work has ended.
        """
        if self._confirmed or os.getpid() != self._pid:
            return 0.0
        return max(0.0, min(self._deadline - read_clock(), _MAX_REMAINING))

    def sleep(self, seconds: float) -> bool:
        """Like time.sleep(), but returns as soon as the work must stop. Returns whether the term is still active."""
        if not seconds >= 0:
            raise ValueError(f"seconds must be a non-negative number, but it is {seconds}")
        end = read_clock() + seconds
        while self.active():
            now = read_clock()
            if now >= end:
                return True
            self._stopped.wait(min(end, self._stop_at) - now)
        return False

    # The compatibility baseline records the name of the type parameter.
    async def to_thread[_T](self, function: Callable[..., _T], /, *args: object, **kwargs: object) -> _T:  # noqa: UP049
        """Like asyncio.to_thread(), but a stop waits for the function."""
        context = contextvars.copy_context()
        was_stopping = self._stopped.is_set

        def call() -> _T:
            try:
                return context.run(function, *args, **kwargs)
            except StopIteration as error:  # A future cannot hold it, and would never complete.
                raise RuntimeError("the function raised StopIteration") from error
            finally:
                self._thread_calls.discard(call)

        self._thread_calls.add(call)
        try:
            future = asyncio.get_running_loop().run_in_executor(None, call)
        except RuntimeError:  # The executor is shut down.
            self._thread_calls.discard(call)
            raise
        future.add_done_callback(lambda _: self._thread_calls.discard(call))  # The executor can drop a queued call.
        try:
            await asyncio.wait([future])
        except asyncio.CancelledError:
            # Under an active term, the function may never return, which would hide the failure of a sibling task.
            if not self.active():
                await finish(future)
            raise
        result = future.result()
        if supervised_term.get() is self and not was_stopping and not self.active():
            raise asyncio.CancelledError  # It is about to arrive, and would otherwise interrupt the caller's cleanup.
        return result

    def _confirm(self) -> None:
        self._busy_until = min(self._busy_until, read_clock())
        self._stopped.set()
        self._confirmed = True

    def __repr__(self) -> str:
        return f"Term(number={self._number}, group={self._group!r})"
