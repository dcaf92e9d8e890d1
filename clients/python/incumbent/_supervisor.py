"""Runs asynchronous work. The connection stays on the private thread, so a blocked event loop cannot delay renewals."""

import asyncio
import contextlib
import math
from collections.abc import Awaitable, Callable

from ._attachment import Attachment
from ._clock import MAX_WAIT, read_clock
from ._failures import is_graceful, report_exception
from ._tasks import finish
from ._term import Term, supervised_term

_CANCEL_INTERVAL = 1.0  # The time between further cancellations of work that has run out of time.
_LOCAL_STOP_TIMEOUT = 10.0  # Takes the place of the deadline in always-active mode.
_WAKEUP_ITERATIONS = 3  # The loop iterations in which a task whose timer or socket is ready resumes.


class Supervisor:
    """A task that starts the work for each term, cancels it on a stop, and confirms the stop once it has ended."""

    def __init__(self, attachment: Attachment, work: Callable[[Term], Awaitable[object]]) -> None:
        self._attachment = attachment
        self._work = work
        self._loop = asyncio.get_running_loop()
        self._changed = asyncio.Event()
        self._canceled_at: float | None = None
        self._work_task: asyncio.Task[None] | None = None
        self._task = self._loop.create_task(self._supervise(), name="incumbent-supervisor")
        self._task.add_done_callback(self._release)
        attachment.use_loop(self._loop, self._notify)

    async def stop(self) -> None:
        """Waits until the work has ended and the session is detached, even if the caller is canceled."""
        self._attachment.close()
        if not self._loop.is_closed():
            await finish(self._task)

    def _notify(self) -> None:
        with contextlib.suppress(RuntimeError):  # The loop is closed.
            self._loop.call_soon_threadsafe(self._changed.set)

    def _release(self, _: object) -> None:
        """Detaches even if the supervisor never started or was interrupted, but never before the work has ended."""
        self._attachment.close()
        if self._work_task is None or self._work_task.done():
            self._attachment.release()
        else:
            self._work_task.add_done_callback(self._release)

    async def _supervise(self) -> None:
        attachment = self._attachment
        while not attachment.closing:
            if (term := attachment.take_offer(0)) is None:
                await self._wait()
                continue
            while term.active() and attachment.restart_delay() > 0:
                await self._wait(attachment.restart_delay())
            await self._run_term(term)
            attachment.confirm(term)
        attachment.release()
        while attachment.is_attached():
            await self._wait()

    async def _run_term(self, term: Term) -> None:
        self._canceled_at = None
        task = self._work_task = self._loop.create_task(self._call(term), name="incumbent-work")
        task.add_done_callback(lambda _: self._changed.set())
        while not task.done() and term.active():
            await self._wait(term._stop_at - read_clock())
        stopped_at = read_clock()
        for _ in range(_WAKEUP_ITERATIONS):  # Tasks that are about to check the term do so first.
            await self._wait(0)
        while not task.done():
            if self._should_cancel(term, stopped_at):
                self._canceled_at = read_clock()
                task.cancel()
            await self._wait()
        try:
            task.result()
        except asyncio.CancelledError as error:
            if term.active():
                report_exception(term, error)
        except (KeyboardInterrupt, SystemExit):
            pass  # The event loop has already propagated it.
        self._attachment.end(term)
        while term._thread_calls:  # For example, gather() returns before all of its children have ended.
            term._stopped.set()
            await self._wait()

    def _should_cancel(self, term: Term, stopped_at: float) -> bool:
        # Work that knows about the stop may be in its cleanup, so canceling it is the last resort.
        if self._canceled_at is not None:
            out_of_time = term._interrupt_requested or term.remaining() == 0
            return out_of_time and read_clock() >= self._canceled_at + _CANCEL_INTERVAL
        if term._interrupt_requested or all(task.done() for task in tuple(term._stopping_tasks)):
            return True
        if math.isinf(term._deadline):
            return read_clock() >= stopped_at + _LOCAL_STOP_TIMEOUT
        margin = min(_CANCEL_INTERVAL, term._stop_margin / 2)
        return term.remaining() <= margin and read_clock() >= stopped_at + margin

    async def _call(self, term: Term) -> None:
        supervised_term.set(term)
        try:
            if self._attachment.begin(term):  # Check it here, because the loop may have been blocked until now.
                await self._work(term)
        except (asyncio.CancelledError, GeneratorExit):
            raise
        except (KeyboardInterrupt, SystemExit) as error:
            term._failed = term.active() and not is_graceful(error)
            self._attachment.close()
            raise
        except BaseException as error:
            report_exception(term, error)

    async def _wait(self, timeout: float = MAX_WAIT) -> None:
        timer = self._loop.call_later(min(timeout, MAX_WAIT), self._changed.set)
        try:
            await self._changed.wait()
        except asyncio.CancelledError:
            # Only a shutdown that cancels all tasks, as in asyncio.run(), reaches this one. It has canceled the work.
            self._canceled_at = read_clock()
            self._attachment.close()
        finally:
            timer.cancel()
            self._changed.clear()
