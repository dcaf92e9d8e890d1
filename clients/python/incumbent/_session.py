"""The application's entry point."""

import contextlib
import inspect
import os
import signal
import threading
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator

from ._attachment import Attachment
from ._failures import report_exception
from ._local import stay_active
from ._protocol import ProtocolClient
from ._settings import resolve_socket
from ._sigterm import CloseHandler, observe_sigterm
from ._supervisor import Supervisor
from ._term import Term


class Session:
    """An application's link to its instance. Creating it does no I/O, so the instance does not have to be running.

    The path of the socket defaults to the environment variable INCUMBENT_APPLICATION_SOCKET.

    For local development, always_active runs the work without an instance, under term 0. It defaults to the environment
    variable INCUMBENT_APPLICATION_ALWAYS_ACTIVE, and cannot be combined with a socket.
    """

    def __init__(self, path: str | os.PathLike[str] | None = None, *, always_active: bool | None = None) -> None:
        self._path = resolve_socket(path, always_active)
        self._closed = False
        self._opening = threading.Lock()  # Nothing ever waits for this lock.
        self._attachment: Attachment | None = None
        self._handler = CloseHandler(self.close)

    def run(self, work: Callable[[Term], object]) -> None:
        """Calls work on this thread whenever this process becomes the active one, until the session is closed.

        Returning confirms that the work has stopped. An exception is logged and gives up the term, and the process
        remains a candidate. Only KeyboardInterrupt and SystemExit detach the session and propagate.
        """
        if not callable(work) or inspect.iscoroutinefunction(work):
            raise TypeError(
                f"work must be a synchronous function that takes a term, but it is {work!r}. "
                "For an async function, use running()."
            )
        with self._attach() as attachment:
            try:
                for term in attachment.terms():
                    _call(work, term)
            except BaseException as error:
                attachment.join(error)
                raise
            attachment.join(None)

    @contextlib.asynccontextmanager
    async def running(self, work: Callable[[Term], Awaitable[object]]) -> AsyncIterator[None]:
        """Runs work as a task whenever this process becomes the active one, until the "async with" block ends.

        A stop cancels the task, and is confirmed once the task has ended. Exceptions count as in run(). Leaving the
        block stops the work, waits for it and detaches. The session can then be used again, unless it was closed.
        """
        if not any(map(inspect.iscoroutinefunction, (work, type(work).__call__))):
            raise TypeError(
                f"work must be an async function that takes a term, but it is {work!r}. "
                "To bind other arguments, use functools.partial(). For a synchronous function, use run()."
            )
        attachment = Attachment(self._supply_terms)
        supervisor = Supervisor(attachment, work)
        try:
            self._open(attachment)
            with observe_sigterm(attachment.note_sigterm):
                yield
        finally:
            await supervisor.stop()

    def terms(self) -> Iterator[Term]:
        """Yields a term whenever this process becomes the active one, until the session is closed.

        The body of the loop is the work. Requesting the next term confirms that the work has stopped, and leaving the
        loop also detaches. The process is a candidate only while it is in this loop, so prefer run(), which survives
        exceptions.
        """
        with self._attach() as attachment:
            yield from attachment.terms()

    @contextlib.contextmanager
    def _attach(self) -> Iterator[Attachment]:
        attachment = Attachment(self._supply_terms)
        try:
            self._open(attachment)
            yield attachment
        finally:
            attachment.release()
            if self._closed:
                attachment.wait_briefly()  # Otherwise, the process could exit before the stop is announced.

    def _open(self, attachment: Attachment) -> None:
        if self._attachment is not None and self._attachment.pid != os.getpid():
            raise RuntimeError("the parent process has used this Session: create a new one after the fork")
        if self._opening.acquire(blocking=False):
            try:
                if self._attachment is None or self._attachment.released:
                    self._attachment = attachment
            finally:
                self._opening.release()
        if self._attachment is not attachment:
            raise RuntimeError(
                "this Session is already running work: start all loops from one work function, so that they share "
                "its term. Independent work needs a separate election group."
            )
        self._handler.restore()
        if self._closed:
            attachment.close()
        else:
            attachment.start()

    def _supply_terms(self, attachment: Attachment) -> None:
        if self._path is None:
            stay_active(attachment)
        else:
            ProtocolClient(self._path, attachment).run()

    def close(self) -> None:
        """Tells the work to stop, and ends run() or terms() once it has. The session stays attached until then.

        This method never blocks, so it is safe in a signal handler and on any thread. To wait for work on another
        thread, join that thread or leave the session's "with" block.
        """
        self._closed = True
        if self._attachment is not None:
            self._attachment.close()

    def close_on(self, first: int, /, *others: int) -> None:
        """Makes these OS signals close the session. Call it on the main thread.

        Unlike a handler of your own, this leaves forked children with the default action for SIGTERM, so that
        multiprocessing can terminate them.
        """
        for number in (first, *others):
            signal.signal(number, self._handler)

    def __enter__(self) -> Session:
        return self

    def __exit__(self, *exception: object) -> None:
        """Closes the session, and waits until the work has stopped and the session is detached."""
        self._closed = True
        if self._attachment is not None:
            self._attachment.join(exception[1] if len(exception) > 1 else None)


def _call(work: Callable[[Term], object], term: Term) -> None:
    try:
        if inspect.iscoroutine(result := work(term)):
            result.close()
            raise TypeError("work returned a coroutine, which run() cannot await. Use running() instead.")
    except (KeyboardInterrupt, SystemExit):
        raise
    except BaseException as error:  # This includes asyncio.CancelledError.
        report_exception(term, error)
